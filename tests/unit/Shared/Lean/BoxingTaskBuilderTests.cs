using System.Runtime.CompilerServices;
using Orchestrator.Shared.Lean;

namespace Orchestrator.Tests.Unit.Shared.Lean;

/// <summary>Only the native programs use the builder for their async methods, so a state machine by hand stands for one.</summary>
public sealed class BoxingTaskBuilderTests
{
    private static readonly AsyncLocal<int> Local = new();

    [Fact]
    public async Task A_method_keeps_its_variables_and_its_context_across_an_await()
    {
        var (builder, input) = (new BoxingTaskBuilder<int>(), new TaskCompletionSource<int>());
        builder.Start(new Machine(builder, input.Task));
        Assert.Equal((false, 0), (builder.Task.IsCompleted, Local.Value));
        input.SetResult(40);
        Assert.Equal(42, await builder.Task);
    }

    [Fact]
    public async Task A_cancellation_cancels_the_task()
    {
        var builder = new BoxingTaskBuilder();
        builder.SetException(new OperationCanceledException());
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => builder.Task);
        Assert.True(builder.Task.IsCanceled);
    }

    private struct Machine(BoxingTaskBuilder<int> builder, Task<int> input) : IAsyncStateMachine
    {
        private TaskAwaiter<int> awaiter;
        private int steps;

        public void MoveNext()
        {
            if (steps++ > 0)
            {
                builder.SetResult(awaiter.GetResult() + Local.Value);
                return;
            }

            Local.Value = 2;
            awaiter = input.GetAwaiter();
            builder.AwaitUnsafeOnCompleted(ref awaiter);
        }

        public readonly void SetStateMachine(IAsyncStateMachine stateMachine) => throw new NotSupportedException();
    }
}
