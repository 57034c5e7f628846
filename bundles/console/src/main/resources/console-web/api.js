// Calls the JSON API of the node (docs/reference/console-api.md). Events on the window tell the app whether the node answers, and whether a login is needed.

export class ApiError extends Error {
  /** @param status of HTTP; 0 if the node has not answered */
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

const NO_ANSWER = 'The node does not answer.';

/** Kept for this tab alone, and never in a cookie: browsers send cookies to every port of a host. */
export const token = {
  get: () => sessionStorage.getItem('token') ?? '',
  set: value => sessionStorage.setItem('token', value),
};

function address(path, query = {}) {
  const known = Object.entries(query).filter(([, value]) => value !== undefined && value !== null);
  return `/api/${path}?${new URLSearchParams(known)}`;
}

function announce(status) {
  dispatchEvent(new CustomEvent('tenon-status', {detail: status}));
}

function refusal(status, text) {
  announce(status);
  return new ApiError(status, text.startsWith('{') ? JSON.parse(text).error : text.trim());
}

/** Failures of the network become an ApiError. */
async function received(promise) {
  try {
    return await promise;
  } catch (failure) {
    if (failure.name === 'AbortError') {
      throw failure;
    }
    throw refusal(0, NO_ANSWER);
  }
}

async function send(method, path, query, options = {}) {
  const response = await received(fetch(address(path, query), {method, headers: {Authorization: `Bearer ${token.get()}`}, ...options}));
  if (!response.ok) {
    throw refusal(response.status, await received(response.text()));
  }
  announce(response.status);
  return response;
}

const json = method => async (path, query, options) => received((await send(method, path, query, options)).json());

export const api = {
  get: json('GET'),
  post: json('POST'),
  put: json('PUT'),
  delete: json('DELETE'),

  async bytes(path, query) {
    return new Uint8Array(await received((await send('GET', path, query)).arrayBuffer()));
  },

  /** The lines of an answer, each a JSON value, as they arrive. */
  async* lines(method, path, query, signal) {
    const reader = (await send(method, path, query, {signal})).body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (let piece = await received(reader.read()); !piece.done; piece = await received(reader.read())) {
      const lines = (rest + piece.value).split('\n');
      rest = lines.pop();
      for (const line of lines.map(text => JSON.parse(text))) {
        if (line.error) {
          throw new ApiError(line.status, line.error);
        }
        yield line;
      }
    }
  },

  /** Posts a file. fetch cannot tell the progress of an upload. */
  upload(path, file, onProgress, query) {
    return new Promise((resolve, reject) => {
      const request = new XMLHttpRequest();
      request.open('POST', address(path, query));
      request.setRequestHeader('Authorization', `Bearer ${token.get()}`);
      request.upload.onprogress = event => onProgress(event.loaded / event.total);
      request.onerror = () => reject(refusal(0, NO_ANSWER));
      request.onload = () => request.status === 200 ? resolve(JSON.parse(request.responseText)) : reject(refusal(request.status, request.responseText));
      request.send(file);
    });
  },
};
