using Orchestrator.Runtime.Wire;
using Orchestrator.Shim.Containers;

namespace Orchestrator.Shim;

/// <summary>The shim's operations on itself: its identity, its end, and its replacement by another program.</summary>
internal sealed class ShimControlService(string version, LocalRuntime runtime, CancellationTokenSource stop) : IShimService
{
    public string Name => ControlOperations.ServiceName;

    public async Task HandleAsync(
        string operation, ReadOnlyMemory<byte> request, Func<ReadOnlyMemory<byte>, ValueTask> reply, CancellationToken stopRequest)
    {
        switch (operation)
        {
            case ControlOperations.Hello:
                var about = new ShimIdentity(version, Environment.ProcessId, ShimIdentity.CurrentProtocol, ShimIdentity.ThisBuild);
                await reply(ShimJson.ShimIdentity.Write(about));
                break;
            case ControlOperations.Shutdown when runtime.Running > 0:
                throw new ShimException($"The shim cannot stop while {runtime.Running} containers are running.");
            case ControlOperations.Shutdown:
                await stop.CancelAsync();
                break;
            case ControlOperations.Become:
                var program = ShimJson.ShimProgram.Read(request.Span) ?? throw new ShimException(
                    "The request is null.");
                throw new ShimException((await runtime.BecomeAsync(program.Arguments, program.Environment)).Message);
            default:
                throw new ShimException($"The shim has no operation '{operation}'.");
        }
    }
}
