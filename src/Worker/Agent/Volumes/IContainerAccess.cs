using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>The containers that use volumes. The simulation has the other implementation.</summary>
internal interface IContainerAccess
{
    ContainerSnapshot? TryFind(string id);

    /// <param name="readOutput">Reads the standard output; null: its end is in the result.</param>
    Task<ExecResult> ExecAsync(string id, IReadOnlyList<string> command, Func<Stream, Task>? readOutput, CancellationToken stop);

    /// <summary>Returns when the container has released its volumes.</summary>
    /// <exception cref="ContainerNotFoundException">There is no such container.</exception>
    Task KillAsync(string id, CancellationToken stop);
}

/// <summary>The host's containers.</summary>
internal sealed class ContainerAccess(ContainerHost containers) : IContainerAccess
{
    public ContainerSnapshot? TryFind(string id) => containers.TryFind(id);

    public Task<ExecResult> ExecAsync(string id, IReadOnlyList<string> command, Func<Stream, Task>? readOutput, CancellationToken stop) =>
        containers.Execs.RunAsync(id, new ExecCreateRequest { Cmd = command }, stop, readOutput);

    public async Task KillAsync(string id, CancellationToken stop)
    {
        await containers.SettledAsync(id, stop); // it may be starting
        await containers.StopAsync(id, TimeSpan.Zero, "SIGKILL", stop);
        await containers.SettledAsync(id, stop);
    }
}
