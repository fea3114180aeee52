using System.Runtime.CompilerServices;

namespace Orchestrator.Shared.Lean;

/// <summary>Runs an async method's state machine as an object, so that all methods with one type of result share that code.</summary>
/// <remarks>
/// The framework's builder is compiled again for each state machine, which is 2 kB for each async method. The price here is two small
/// objects for each call. TaskBuilders.cs says where it is used.
/// </remarks>
public sealed class BoxingTaskBuilder<T>
{
    private AsyncTaskMethodBuilder<T> builder;
    private IAsyncStateMachine machine = null!;

    public Task<T> Task => builder.Task;

    public void Start(IAsyncStateMachine boxed)
    {
        machine = boxed;
        builder.Start(ref machine);
    }

    public void SetResult(T result) => builder.SetResult(result);

    public void SetException(Exception exception) => builder.SetException(exception);

    public void AwaitOnCompleted<TAwaiter>(ref TAwaiter awaiter) where TAwaiter : INotifyCompletion =>
        builder.AwaitOnCompleted(ref awaiter, ref machine);

    public void AwaitUnsafeOnCompleted<TAwaiter>(ref TAwaiter awaiter) where TAwaiter : ICriticalNotifyCompletion =>
        builder.AwaitUnsafeOnCompleted(ref awaiter, ref machine);
}

/// <inheritdoc cref="BoxingTaskBuilder{T}"/>
public sealed class BoxingTaskBuilder
{
    private AsyncTaskMethodBuilder builder;
    private IAsyncStateMachine machine = null!;

    public Task Task => builder.Task;

    public void Start(IAsyncStateMachine boxed)
    {
        machine = boxed;
        builder.Start(ref machine);
    }

    public void SetResult() => builder.SetResult();

    public void SetException(Exception exception) => builder.SetException(exception);

    public void AwaitOnCompleted<TAwaiter>(ref TAwaiter awaiter) where TAwaiter : INotifyCompletion =>
        builder.AwaitOnCompleted(ref awaiter, ref machine);

    public void AwaitUnsafeOnCompleted<TAwaiter>(ref TAwaiter awaiter) where TAwaiter : ICriticalNotifyCompletion =>
        builder.AwaitUnsafeOnCompleted(ref awaiter, ref machine);
}
