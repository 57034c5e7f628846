package io.tenon.launcher.framework;

import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.INIT_NAME;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Label;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/**
 * Rewrites a class so that each of its methods runs with the class's own loader as the thread's context class loader (ADR 91). The result uses only the JDK,
 * and keeps the names, lines and stack traces of the original. Each body becomes:
 *
 * {@snippet :
 * ClassLoader before = enter();
 * try {
 *     // the original body
 * } finally {
 *     leave(before);
 * }
 * }
 */
final class ContextLoaderWeaver {
    private static final String ENTER = "tenon$enter";
    private static final String LEAVE = "tenon$leave";
    private static final int ADDED_METHOD = ClassFile.ACC_PRIVATE | ClassFile.ACC_STATIC | ClassFile.ACC_SYNTHETIC;
    private static final ClassDesc LOADER = ClassDesc.of("java.lang.ClassLoader");
    private static final ClassDesc THREAD = ClassDesc.of("java.lang.Thread");
    private static final MethodTypeDesc LOADER_RESULT = MethodTypeDesc.of(LOADER);
    private static final MethodTypeDesc LEAVE_TYPE = MethodTypeDesc.of(CD_void, LOADER);

    private final ClassModel original;

    private ContextLoaderWeaver(ClassModel original) {
        this.original = original;
    }

    /**
     * @param loader has the class files of the types that the class uses; none of them is loaded
     * @throws IllegalArgumentException the class file is malformed, or a type that its verification needs is missing
     */
    static byte[] weave(byte[] classFile, ClassLoader loader) {
        ClassFile files = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(ClassHierarchyResolver.ofResourceParsing(loader).cached()));
        ClassModel original = files.parse(classFile);
        // An older interface cannot have the added methods.
        if (original.majorVersion() < ClassFile.JAVA_8_VERSION || original.methods().stream().allMatch(method -> method.code().isEmpty())) {
            return classFile;
        }
        var weaver = new ContextLoaderWeaver(original);
        ClassTransform bodies = ClassTransform.transformingMethods((method, part) -> {
            if (part instanceof CodeModel body) {
                method.withCode(code -> weaver.wrap(body, code));
            } else {
                method.with(part);
            }
        });
        return files.transformClass(original, bodies.andThen(ClassTransform.endHandler(type -> type
                .withMethodBody(ENTER, LOADER_RESULT, ADDED_METHOD, weaver::writeEnter).withMethodBody(LEAVE, LEAVE_TYPE, ADDED_METHOD, weaver::writeLeave))));
    }

    private void wrap(CodeModel body, CodeBuilder code) {
        List<CodeElement> elements = body.elementList();
        OptionalInt first = body.parent().orElseThrow().methodName().equalsString(INIT_NAME) ? afterSuperCall(elements) : OptionalInt.of(0);
        if (first.isEmpty()) {
            elements.forEach(code);
            return;
        }
        int before = ((CodeAttribute) body).maxLocals();
        elements.subList(0, first.getAsInt()).forEach(code);
        Label start = call(code, ENTER, LOADER_RESULT).astore(before).newBoundLabel();
        for (CodeElement element : elements.subList(first.getAsInt(), elements.size())) {
            if (element instanceof ReturnInstruction) {
                leave(code, before);
            }
            code.with(element);
        }
        Label handler = code.newBoundLabel();
        // The last entry of the exception table, so the handlers of the body come first.
        leave(code, before).athrow().exceptionCatchAll(start, handler, handler);
    }

    /** The JVM allows no handler around the call of {@code super} or {@code this}. Empty if there are several such calls, as Groovy writes them. */
    private static OptionalInt afterSuperCall(List<CodeElement> constructor) {
        List<Integer> calls = new ArrayList<>();
        int unconstructed = 0;
        for (int index = 0; index < constructor.size(); index++) {
            if (constructor.get(index) instanceof NewObjectInstruction) {
                unconstructed++;
            } else if (constructor.get(index) instanceof InvokeInstruction call && call.name().equalsString(INIT_NAME)) {
                if (unconstructed == 0) {
                    calls.add(index);
                } else {
                    unconstructed--;
                }
            }
        }
        return calls.size() == 1 ? OptionalInt.of(calls.getFirst() + 1) : OptionalInt.empty();
    }

    private CodeBuilder call(CodeBuilder code, String name, MethodTypeDesc type) {
        return code.invokestatic(original.thisClass().asSymbol(), name, type, original.flags().has(AccessFlag.INTERFACE));
    }

    private CodeBuilder leave(CodeBuilder code, int before) {
        return call(code.aload(before), LEAVE, LEAVE_TYPE);
    }

    private CodeBuilder ownLoader(CodeBuilder code) {
        return code.ldc(original.thisClass()).invokevirtual(CD_Class, "getClassLoader", LOADER_RESULT);
    }

    /** Sets the class's loader, and returns the one before. If the thread has that loader or a child of it, changes nothing, and returns the class's loader. */
    private void writeEnter(CodeBuilder code) {
        int own = code.allocateLocal(TypeKind.REFERENCE);
        int before = code.allocateLocal(TypeKind.REFERENCE);
        int ancestor = code.allocateLocal(TypeKind.REFERENCE);
        Label isInside = code.newLabel();
        Label isOutside = code.newLabel();
        ownLoader(code).astore(own);
        currentThread(code).invokevirtual(THREAD, "getContextClassLoader", LOADER_RESULT).dup().astore(before).astore(ancestor);
        Label compare = code.newBoundLabel();
        code.aload(ancestor).aload(own).if_acmpeq(isInside).aload(ancestor).ifnull(isOutside)
                .aload(ancestor).invokevirtual(LOADER, "getParent", LOADER_RESULT).astore(ancestor).goto_(compare)
                .labelBinding(isInside).aload(own).areturn();
        set(code.labelBinding(isOutside), own).aload(before).areturn();
    }

    /** Takes the result of the method above, and reverts its change. */
    private void writeLeave(CodeBuilder code) {
        Label end = code.newLabel();
        set(ownLoader(code).aload(0).if_acmpeq(end), 0).labelBinding(end).return_();
    }

    private static CodeBuilder currentThread(CodeBuilder code) {
        return code.invokestatic(THREAD, "currentThread", MethodTypeDesc.of(THREAD));
    }

    /** Some threads of the JDK, such as that of a {@code Cleaner}, refuse a loader, and keep theirs. */
    private static CodeBuilder set(CodeBuilder code, int loader) {
        return code.trying(attempt -> currentThread(attempt).aload(loader).invokevirtual(THREAD, "setContextClassLoader", LEAVE_TYPE),
                catches -> catches.catching(ClassDesc.of("java.lang.SecurityException"), CodeBuilder::pop));
    }
}
