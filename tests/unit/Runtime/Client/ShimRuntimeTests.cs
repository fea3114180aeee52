using System.Runtime.CompilerServices;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Tests.Unit.Runtime.Client;

public sealed class ShimRuntimeTests
{
    private static readonly StartedContainer Started = new("c", 7, DateTimeOffset.UnixEpoch);
    private static readonly LaunchRequest Launch = new()
    {
        Id = "c", Spec = new(), Root = new() { LowerLayers = [], Upper = "", Work = "", Merged = "" }, Log = new() { Path = "" },
    };

    [Fact]
    public async Task A_start_that_lost_its_shim_is_repeated_if_the_next_shim_does_not_know_the_container()
    {
        var shim = new ScriptedShim();
        shim.Expect(ContainerOperations.Start, () => throw new ShimException("lost") { Lost = true });
        shim.Expect(ContainerOperations.List, () => new() { Containers = [] });
        shim.Expect(ContainerOperations.Start, () => new() { Started = Started });
        await using var runtime = new ShimRuntime(shim);
        Assert.Equal(Started, await runtime.StartAsync(Launch, default));
        Assert.Empty(shim.Left);
    }

    [Fact]
    public async Task A_start_that_lost_its_shim_is_not_repeated_if_the_next_shim_has_taken_the_container_over()
    {
        var shim = new ScriptedShim();
        shim.Expect(ContainerOperations.Start, () => throw new ShimException("lost") { Lost = true });
        shim.Expect(ContainerOperations.List,
            () => new() { Containers = [new("other", 6, default, null), new("c", 7, Started.StartedAt, null)] });
        await using var runtime = new ShimRuntime(shim);
        Assert.Equal(Started, await runtime.StartAsync(Launch, default));
    }

    [Fact]
    public async Task What_the_shim_refuses_is_thrown_with_its_exit_code()
    {
        var shim = new ScriptedShim();
        shim.Expect(ContainerOperations.Pause, () => new() { Failure = "The container c does not run.", FailureExitCode = 126 });
        shim.Expect(ContainerOperations.Exec, () => new() { Failure = "no such program", FailureExitCode = 127 });
        await using var runtime = new ShimRuntime(shim);
        var refused = await Assert.ThrowsAsync<RuntimeException>(() => runtime.PauseAsync("c", default));
        Assert.Equal(("The container c does not run.", 126), (refused.Message, refused.ExitCode));
        var failed = await Assert.ThrowsAsync<RuntimeException>(
            () => runtime.ExecAsync("c", new() { ExecId = "e", Process = new() }, default));
        Assert.Equal(127, failed.ExitCode);
    }

    /// <summary>A shim that gives the scripted replies, each to the operation that it was made for.</summary>
    private sealed class ScriptedShim : IShimCaller
    {
        internal Queue<(string Operation, Func<RuntimeReply> Reply)> Left { get; } = new();

        internal void Expect(string operation, Func<RuntimeReply> reply) => Left.Enqueue((operation, reply));

        public Task<ReadOnlyMemory<byte>> CallAsync(
            string service, string operation, ReadOnlyMemory<byte> request, CancellationToken stop) =>
            Task.FromResult(Next(operation));

        public async IAsyncEnumerable<ReadOnlyMemory<byte>> StreamAsync(
            string service, string operation, ReadOnlyMemory<byte> request, [EnumeratorCancellation] CancellationToken stop)
        {
            await Task.CompletedTask;
            yield return Next(operation);
        }

        public async IAsyncEnumerable<ShimMessage> ExchangeAsync(
            string service, string operation, ShimMessage request, [EnumeratorCancellation] CancellationToken stop)
        {
            await Task.CompletedTask;
            yield return new(Next(operation));
        }

        private ReadOnlyMemory<byte> Next(string operation)
        {
            var (expected, reply) = Left.Dequeue();
            Assert.Equal(expected, operation);
            return RuntimeJson.RuntimeReply.Write(reply());
        }
    }
}
