using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.State;

/// <summary>One line of a snapshot; exactly one member is set.</summary>
internal sealed record SnapshotRecord
{
    public SnapshotHeader? Header { get; init; }
    public Swarm? Swarm { get; init; }
    public ClusterSecurity? Security { get; init; }
    public Revocation? Revocation { get; init; }
    public Node? Node { get; init; }
    public MeasuredNode? MeasuredNode { get; init; }
    public MeasuredStacks? MeasuredStacks { get; init; }
    public MeasuredService? MeasuredService { get; init; }
    public Network? Network { get; init; }
    public Network? LeavingNetwork { get; init; }
    public Attachment? Attachment { get; init; }
    public OneOffPermit? OneOffPermit { get; init; }
    public StackEnv? StackEnv { get; init; }
    public StoredMounts? StoredMounts { get; init; }
    public StackLifetime? StackLifetime { get; init; }
    public StackMaintenance? StackMaintenance { get; init; }
    public Secret? Secret { get; init; }
    public Config? Config { get; init; }
    public StoredClusterVolume? ClusterVolume { get; init; }
    public TaskSpec? Spec { get; init; }
    public Service? Service { get; init; }
    public RegistryLogin? RegistryLogin { get; init; }
    public CommandPart? CommandPart { get; init; }
    public RetiredPayload? RetiredPayload { get; init; }
    public ServiceHistory? ServiceHistory { get; init; }
    public StackHistory? StackHistory { get; init; }
    public StoredDeploy? StoredDeploy { get; init; }
    public OwnedVolume? OwnedVolume { get; init; }
    public RebalanceRun? Rebalance { get; init; }
    public SiteCertificate? SiteCertificate { get; init; }
    public AddressRecords? AddressRecords { get; init; }
    public AcmeAccount? AcmeAccount { get; init; }
    public PrivateCa? PrivateCa { get; init; }
    public Alert? Alert { get; init; }
    public ProblemRecord? ProblemRecord { get; init; }
    public Notification? Notification { get; init; }
    public ImageCheck? ImageCheck { get; init; }
    public ReplicatedImage? ReplicatedImage { get; init; }
    public Ownership? Ownership { get; init; }
    public UserUse? UserUse { get; init; }
    public StoredUser? User { get; init; }
    public UserAuthority? UserAuthority { get; init; }
    public StoredTask? Task { get; init; }
    public StoredRequest? Request { get; init; }

    public RegistrySetup? Registry { get; init; }
    public StoredManifest? Manifest { get; init; }

    public AuditRecord? Audit { get; init; }
}

/// <summary>The header of a state snapshot: its format, its log index, and the release that wrote it (none before 0.16.0).</summary>
internal sealed record SnapshotHeader(int Format, ulong Index, ulong? PolicyIndex = null, bool? HasOwners = null, string? Release = null);

/// <summary>A task in a state snapshot, which refers to its spec by digest so that equal specs are stored once.</summary>
/// <param name="Task">The task with an empty spec.</param>
/// <param name="Spec">The digest of its spec, which is in an earlier record or in that of its service.</param>
internal sealed record StoredTask(ServiceTask Task, string Spec);

/// <summary>The outcome of an applied request in a state snapshot, kept so that a retry is not applied twice.</summary>
internal sealed record StoredRequest(string Id, Outcome Outcome);

/// <summary>The state as a stream of JSON lines: header, objects, and every distinct task spec once.</summary>
internal static class StateSnapshot
{
    private const int Format = 1;
    private static readonly TaskSpec NoSpec = new();

    internal static IEnumerable<byte[]> Lines(ClusterState state)
    {
        yield return Line(new() { Header = new(Format, state.Index, state.PolicyIndex, state.HasOwners ? true : null, Release.Version) });
        if (state.Swarm is { } swarm)
            yield return Line(new() { Swarm = swarm });
        if (state.Security is { } security)
            yield return Line(new() { Security = security });
        foreach (var record in StoredKinds.All.SelectMany(kind => kind.ToRecords(state)))
            yield return Line(record);
        if (state.Registry is { } registry)
            yield return Line(new() { Registry = registry });
        foreach (var repository in state.Repositories.Values)
        {
            var tags = repository.Tags.ToLookup(t => t.Value, t => t.Key, StringComparer.Ordinal);
            foreach (var manifest in repository.Manifests.Values)
                yield return Line(new() { Manifest = new(repository.Name, manifest) { Tags = [.. tags[manifest.Digest]] } });
        }

        var digests = new Dictionary<TaskSpec, string>(ReferenceEqualityComparer.Instance);
        var written = new HashSet<string>(StringComparer.Ordinal);
        foreach (var task in state.Tasks.Scan())
        {
            if (!digests.TryGetValue(task.Spec, out var digest))
                digests[task.Spec] = digest = Digest(task.Spec);
            if (written.Add(digest))
                yield return Line(new() { Spec = task.Spec });
            yield return Line(new() { Task = new(task with { Spec = NoSpec }, digest) });
        }

        foreach (var request in state.Requests.Oldest)
            yield return Line(new() { Request = request });
        foreach (var record in state.Audit.Records)
            yield return Line(new() { Audit = record });
    }

    /// <exception cref="JsonException">The stream is not a snapshot of this format.</exception>
    internal static async Task<ClusterState> ReadAsync(Stream source, CancellationToken stop) =>
        (await ReadWithReleaseAsync(source, stop)).State;

    internal static async Task<(ClusterState State, string? Release)> ReadWithReleaseAsync(Stream source, CancellationToken stop)
    {
        using var reader = new StreamReader(source, Encoding.UTF8, leaveOpen: true);
        var loading = new Loader();
        while (await reader.ReadLineAsync(stop) is { } line)
            loading.Take(StateJson.SnapshotRecord.Read(line) ?? throw new JsonException("an empty snapshot record"), line);
        return (loading.Finish(), loading.WrittenBy);
    }

    /// <summary>SHA-256 of the snapshot: equal for equal states, on every manager.</summary>
    internal static string Digest(ClusterState state)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var line in Lines(state))
            hash.AppendData(line);
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private static string Digest(TaskSpec spec) =>
        Convert.ToHexStringLower(SHA256.HashData(StateJson.TaskSpec.Write(spec)));

    private static byte[] Line(SnapshotRecord record) => [.. StateJson.SnapshotRecord.Write(record), (byte)'\n'];

    private sealed class Loader
    {
        private readonly Dictionary<string, TaskSpec> specs = new(StringComparer.Ordinal);
        private readonly List<ServiceTask> tasks = [];
        private readonly HashSet<ObjectVersion> versions = [];
        private ClusterState? state;

        internal string? WrittenBy { get; private set; }

        internal void Take(SnapshotRecord record, string line)
        {
            if (record.Header is { } header)
            {
                if (header.Format != Format)
                    throw new JsonException($"the snapshot has format {header.Format}, this version reads {Format}");
                state = new() { Index = header.Index, PolicyIndex = header.PolicyIndex, HasOwners = header.HasOwners == true };
                WrittenBy = header.Release;
                return;
            }

            var before = state ?? throw new JsonException("the snapshot does not begin with its header");
            state = record switch
            {
                { Swarm: { } swarm } => before with { Swarm = swarm },
                { Security: { } security } => before with { Security = security },
                { Service: { } service } => StoredKinds.Services.Load(before, new() { Service = Shared(service) }),
                { ServiceHistory: { } history } => StoredKinds.ServiceHistories.Load(before, new() { ServiceHistory = Shared(history) }),
                { StackHistory: { } history } => StoredKinds.StackHistories.Load(before, new() { StackHistory = Shared(history) }),
                { Registry: { } registry } => before with { Registry = registry },
                { Manifest: { } manifest } => before with { Repositories = With(before.Repositories, manifest) },
                { Spec: { } spec } => Known(before, spec, line),
                { Task: { } task } => Add(before, task),
                { Request: { } request } => before with { Requests = before.Requests.Remember(request.Id, request.Outcome) },
                { Audit: { } change } => before with { Audit = before.Audit.Add(change) },
                _ => StoredKinds.All.Select(kind => kind.Load(before, record)).FirstOrDefault(loaded => loaded is not null)
                    ?? throw new JsonException("a snapshot record of an unknown kind: it comes from a newer version"),
            };
        }

        private ClusterState Add(ClusterState before, StoredTask stored)
        {
            tasks.Add(TaskCompaction.Compact(stored.Task with { Spec = specs[stored.Spec] }, before, versions));
            return before;
        }

        private static ImmutableSortedDictionary<string, Repository> With(
            ImmutableSortedDictionary<string, Repository> before, StoredManifest stored)
        {
            var repository = before.GetValueOrDefault(stored.Repository) ?? new(stored.Repository);
            return before.SetItem(stored.Repository, repository with
            {
                Manifests = repository.Manifests.Add(stored.Manifest.Digest, stored.Manifest),
                Tags = repository.Tags.AddRange(stored.Tags.Select(t => KeyValuePair.Create(t, stored.Manifest.Digest))),
            });
        }

        internal ClusterState Finish() =>
            (state ?? throw new JsonException("the snapshot is empty")) with { Tasks = TaskTable.Empty.SetItems(tasks) };

        /// <summary>
        /// Tasks refer to a spec by the digest of its text as it was written, so this text is hashed: another release may write the spec
        /// differently.
        /// </summary>
        private ClusterState Known(ClusterState before, TaskSpec spec, string line)
        {
            using var written = JsonDocument.Parse(line);
            var text = Encoding.UTF8.GetBytes(written.RootElement.GetProperty(nameof(SnapshotRecord.Spec)).GetRawText());
            specs[Convert.ToHexStringLower(SHA256.HashData(text))] = Shared(spec);
            return before;
        }

        private Service Shared(Service service) => service with
        {
            Spec = Shared(service.Spec),
            PreviousSpec = service.PreviousSpec is { } previous ? Shared(previous) : null,
        };

        private ServiceHistory Shared(ServiceHistory history) => history with { Revisions = [.. history.Revisions.Select(Shared)] };

        private StackHistory Shared(StackHistory history) => history with
        {
            Base = Shared(history.Base),
            Revisions = [.. history.Revisions.Select(revision => revision with { Changes = Shared(revision.Changes) })],
        };

        private List<StackItem> Shared(IReadOnlyList<StackItem> members) =>
            [.. members.Select(member => member.Service is { } service ? member with { Service = Shared(service) } : member)];

        private ServiceRevision Shared(ServiceRevision revision) => revision with { Spec = Shared(revision.Spec) };

        private ServiceSpec Shared(ServiceSpec spec) => spec with { TaskTemplate = Shared(spec.TaskTemplate) };

        private TaskSpec Shared(TaskSpec spec)
        {
            var digest = Digest(spec);
            specs.TryAdd(digest, spec);
            return specs[digest];
        }
    }
}
