// The module "tenon": all that a page needs, also one of another bundle.
export {html, nothing} from 'lit';
export {api} from './api.js';
export {Page, LightElement, link, go, session} from './page.js';
export * as format from './format.js';
export * from './parts.js';
