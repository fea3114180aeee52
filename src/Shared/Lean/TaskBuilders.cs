using Orchestrator.Shared.Lean;

#pragma warning disable CS0436 // these types hide the framework's on purpose
namespace System.Runtime.CompilerServices;

/// <summary>
/// Takes the place of the framework's builder in the native programs: the C# compiler prefers a project's own type of this name.
/// Directory.Build.props adds the file to the projects. The release binary is 4 MB smaller for it.
/// </summary>
internal readonly struct AsyncTaskMethodBuilder(BoxingTaskBuilder inner)
{
    public Task Task => inner.Task;

    public static AsyncTaskMethodBuilder Create() => new(new());

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Start<TMachine>(ref TMachine machine) where TMachine : IAsyncStateMachine => inner.Start(machine);

    public void SetStateMachine(IAsyncStateMachine machine) => throw new NotSupportedException("the builder has its state machine");

    public void SetResult() => inner.SetResult();

    public void SetException(Exception exception) => inner.SetException(exception);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void AwaitOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : INotifyCompletion where TMachine : IAsyncStateMachine => inner.AwaitOnCompleted(ref awaiter);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void AwaitUnsafeOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : ICriticalNotifyCompletion where TMachine : IAsyncStateMachine => inner.AwaitUnsafeOnCompleted(ref awaiter);
}

/// <inheritdoc cref="AsyncTaskMethodBuilder"/>
internal readonly struct AsyncTaskMethodBuilder<T>(BoxingTaskBuilder<T> inner)
{
    public Task<T> Task => inner.Task;

    public static AsyncTaskMethodBuilder<T> Create() => new(new());

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Start<TMachine>(ref TMachine machine) where TMachine : IAsyncStateMachine => inner.Start(machine);

    public void SetStateMachine(IAsyncStateMachine machine) => throw new NotSupportedException("the builder has its state machine");

    public void SetResult(T result) => inner.SetResult(result);

    public void SetException(Exception exception) => inner.SetException(exception);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void AwaitOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : INotifyCompletion where TMachine : IAsyncStateMachine => inner.AwaitOnCompleted(ref awaiter);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void AwaitUnsafeOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : ICriticalNotifyCompletion where TMachine : IAsyncStateMachine => inner.AwaitUnsafeOnCompleted(ref awaiter);
}
