using System.Text.Json;
using Orchestrator.Cli.Commands;
using Orchestrator.Linux;
using Orchestrator.Server.Import.Plans;
using Orchestrator.Server.Import.Sources;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Server.Import;

/// <summary>The step of an import. Each is stored before its first action, and decides which side has the data.</summary>
[JsonNames]
internal enum ImportPhase
{
    /// <summary>Docker runs everything. This cluster may have networks, secrets, configs, labels and parts of copies.</summary>
    Preparing,

    /// <summary>
    /// Docker has the data, and its services may be stopped. This cluster may have complete copies, which no task has used.
    /// </summary>
    Stopping,

    /// <summary>This cluster has the data. Some of its services may not exist yet.</summary>
    Starting,

    /// <summary>All services exist in this cluster.</summary>
    Running,

    /// <summary>
    /// This cluster has the data, and its services may be stopped. Docker may have complete copies, which no task has used.
    /// </summary>
    Returning,

    /// <summary>Docker has the data again, and this cluster has none of the services.</summary>
    Resuming,
}

/// <summary>An import that is neither finished nor undone. It has no secret's value.</summary>
internal sealed record ImportRecord
{
    private static readonly Dictionary<string, string> NoAddresses = [];

    public required string Id { get; init; }
    public required string Cluster { get; init; }
    public required string From { get; init; }
    public required ImportPhase Phase { get; init; }
    public string? Project { get; init; }
    public bool SendsLogins { get; init; }

    /// <summary>Docker's volumes may hold a part of a copy.</summary>
    public bool HasCopiedBack { get; init; }

    /// <summary>The way back copies nothing, and leaves this cluster's volumes as they are.</summary>
    public bool DiscardsWrites { get; init; }

    /// <summary>The address of each Docker host.</summary>
    public IReadOnlyDictionary<string, string> Addresses { get; init => field = value ?? NoAddresses; } = NoAddresses;

    /// <summary>The Docker hosts that may have the helper's image.</summary>
    public IReadOnlyList<string> HelperHosts { get; init => field = value ?? []; } = [];

    public IReadOnlyList<SourceWorkload> Workloads { get; init => field = value ?? []; } = [];
    public IReadOnlyList<VolumeTransfer> Volumes { get; init => field = value ?? []; } = [];
    public IReadOnlyList<NodeLabel> Labels { get; init => field = value ?? []; } = [];

    /// <summary>The API's paths of the networks, secrets and configs that the import creates.</summary>
    public IReadOnlyList<string> Objects { get; init => field = value ?? []; } = [];

    public IReadOnlyList<ImportedService> Services { get; init => field = value ?? []; } = [];
}

/// <summary>A service that an import creates.</summary>
/// <param name="Spec">As JSON.</param>
/// <param name="WasRunning">It ran in Docker, so the import waits for it.</param>
internal sealed record ImportedService(string Name, string Spec, bool WasRunning);

/// <summary>
/// Stores the record with the client, because the way back must not need the cluster. Only its owner may read it: specs have passwords in
/// their variables. One command holds it at a time.
/// </summary>
internal sealed class ImportRecordFile : IDisposable
{
    private readonly FileStream held;

    internal ImportRecordFile(string folder)
    {
        Location = Path.Combine(Directory.CreateDirectory(folder).FullName, "orch-import.json");
        try
        {
            held = FileLock.Take(Path.Combine(folder, "orch-import.lock"));
        }
        catch (IOException e)
        {
            throw new CommandException($"another \"orch swarm import\" is running: {e.Message}");
        }
    }

    internal string Location { get; }

    internal ImportRecord? Read()
    {
        try
        {
            return File.Exists(Location) ? ImportJson.ImportRecord.Read(File.ReadAllBytes(Location)) : null;
        }
        catch (JsonException e)
        {
            throw new CommandException($"{Location} is not the record of an import: {e.Message}");
        }
    }

    internal void Write(ImportRecord record)
    {
        AtomicFile.Replace(Location, ImportJson.ImportRecord.Write(record), AtomicFile.OwnerOnly);
        FileOps.SyncDirectory(Path.GetDirectoryName(Location)!);
    }

    internal void Delete() => File.Delete(Location);

    public void Dispose() => held.Dispose();
}

[JsonTypes(typeof(ImportRecord), Options = JsonOptions.Indent)]
internal static partial class ImportJson;
