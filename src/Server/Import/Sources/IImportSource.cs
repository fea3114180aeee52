using Orchestrator.Server.Import.Transfer;

namespace Orchestrator.Server.Import.Sources;

/// <summary>A Swarm or a Compose project. Every operation can be repeated.</summary>
internal interface IImportSource
{
    /// <summary>Changes nothing.</summary>
    Task<SourceSnapshot> ReadAsync(CancellationToken stop);

    /// <summary>The values of these secrets, by name.</summary>
    Task<IReadOnlyDictionary<string, byte[]>> ReadSecretsAsync(
        SourceSnapshot snapshot, IReadOnlyList<string> names, HelperImage helper, CancellationToken stop);

    /// <summary>Returns when their containers have ended. Their published ports are closed.</summary>
    Task StopAsync(IReadOnlyList<SourceWorkload> workloads, CancellationToken stop);

    /// <summary>Starts those that were stopped, on the hosts that have their data. Returns warnings.</summary>
    Task<IReadOnlyList<string>> ResumeAsync(IReadOnlyList<SourceWorkload> workloads, CancellationToken stop);

    /// <summary>Removes those that are still stopped. Returns warnings.</summary>
    Task<IReadOnlyList<string>> RemoveAsync(IReadOnlyList<SourceWorkload> workloads, CancellationToken stop);
}
