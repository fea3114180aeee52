using System.Text.Unicode;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Applies clients' commands on cluster volumes.</summary>
internal static class ClusterVolumeSteps
{
    private const string Noun = "volume";

    internal static void Create(Draft draft, string id, VolumeCreateRequest wanted, string where = "")
    {
        if (ClusterVolumeRules.Find(draft.State, wanted.Name) is { } existing)
        {
            draft.Refuse(
                RefusalKind.Conflict,
                $"cluster volume {wanted.Name} {(existing.PendingDelete ? "is still being removed" : "already exists")}", where);
            return;
        }

        var spec = Normalize(draft, wanted.ClusterVolumeSpec ?? new(), where);
        Put(draft, new() { Id = id, CreatedAt = draft.At, Request = wanted with { ClusterVolumeSpec = spec } });
    }

    /// <summary>Members that the request leaves out stay as they are.</summary>
    internal static void Update(Draft draft, UpdateClusterVolume command)
    {
        if (Find(draft, command.Id) is not { } volume)
            return;
        var (stored, wanted) = (volume.Spec, command.Spec);
        var next = Normalize(draft, new()
        {
            Group = wanted.Group.Length > 0 ? wanted.Group : stored.Group,
            AccessMode = wanted.AccessMode ?? stored.AccessMode,
            AccessibilityRequirements = wanted.AccessibilityRequirements ?? stored.AccessibilityRequirements,
            CapacityRange = wanted.CapacityRange ?? stored.CapacityRange,
            Secrets = wanted.Secrets.Count > 0 ? wanted.Secrets : stored.Secrets,
            Availability = wanted.Availability ?? stored.Availability,
        }, "");
        if (volume.Version.Index != command.Version)
            draft.Refuse(RefusalKind.OutOfSequence,
                $"update out of sequence: volume {volume.Name} is at version {volume.Version.Index}, not {command.Version}");
        else if (Difference(stored, next) is { } member)
            draft.Refuse(RefusalKind.Invalid, "only the availability of a cluster volume can be changed", $"Spec.{member}");
        else
            Put(draft, volume with { Request = volume.Request with { ClusterVolumeSpec = next } });
    }

    /// <summary>A service that has no task at the moment still needs its data, so its volume has to be drained first.</summary>
    internal static void Remove(Draft draft, RemoveClusterVolume command)
    {
        if (Find(draft, command.Id) is not { } volume)
            return;
        var services = draft.Services.Values.Where(service => !service.PendingDelete && ClusterMounts.In(service.Spec.TaskTemplate)
            .Any(mount => ClusterMounts.GroupOf(mount.Source) is null
                ? mount.Source == volume.Name || mount.Source == volume.Id
                : volume.Holder?.ServiceId == service.Id));
        if (draft.Tasks.UsersOf(volume.Id).FirstOrDefault() is { } task)
        {
            var lost = volume.PublicationOn(task.NodeId) is { } publication && ClusterVolumeRules.IsOnDownNode(draft.State, publication)
                ? $"; {ClusterVolumeRules.DescribeProblem(draft.State, volume, publication)}"
                : "";
            draft.Refuse(
                RefusalKind.Conflict, $"cluster volume {volume.Name} is in use by task {ClusterVolumeRules.NameOf(task)}{lost}");
        }
        else if (command.Force)
        {
            draft.Remove(StoredKinds.ClusterVolumes, volume.Id);
        }
        else if (!volume.PendingDelete && volume.Spec.Availability != VolumeAvailability.Drain && services.FirstOrDefault() is { } user)
        {
            draft.Refuse(
                RefusalKind.Conflict,
                $"cluster volume {volume.Name} is in use by service {user.Spec.Name}: remove the service, or drain the volume first");
        }
        else
        {
            Put(draft, volume with { PendingDelete = true, Error = null });
        }
    }

    /// <summary>The tasks count as ended, as those of a removed node do. A node that comes back stops them.</summary>
    internal static void Release(Draft draft, ReleaseClusterVolume command)
    {
        if (Find(draft, command.Id) is not { } volume)
            return;
        var lost = volume.Publications.Where(p => ClusterVolumeRules.IsOnDownNode(draft.State, p)).Select(p => p.NodeId).ToList();
        var tasks = draft.Tasks.UsersOf(volume.Id)
            .Where(task => draft.Nodes.GetValueOrDefault(task.NodeId)?.Status.State == NodeState.Down).ToList();
        if (lost.Count + tasks.Count == 0)
        {
            draft.Refuse(RefusalKind.Conflict, $"cluster volume {volume.Name} is not published on a node that is down");
            return;
        }

        foreach (var task in tasks)
        {
            var status = task.Status with { State = TaskState.Orphaned, Timestamp = draft.At, Message = "volume released", Err = null };
            draft.Put(task, task with { Status = status });
        }

        Put(draft, volume with
        {
            Publications =
            [
                .. volume.Publications
                    .Select(p => lost.Contains(p.NodeId) ? p with { State = PublishState.PendingControllerUnpublish, Error = null } : p),
            ],
        });
    }

    /// <summary>Creates a stack's volume, or takes its labels and availability. No deploy removes or replaces a volume.</summary>
    internal static StackChange Deploy(Draft draft, string stack, string id, VolumeCreateRequest wanted)
    {
        var where = $"volumes.{wanted.Name}";
        if (ClusterVolumeRules.Find(draft.State, wanted.Name) is not { PendingDelete: false } volume)
        {
            Create(draft, id, wanted, where);
            return new(Noun, wanted.Name, id, StackAction.Created);
        }

        var spec = wanted.ClusterVolumeSpec ?? new();
        spec = Normalize(draft, spec with { Availability = spec.Availability ?? volume.Spec.Availability }, where);
        var difference = !ClusterMounts.IsSamePlugin(wanted.Driver, volume.Request.Driver) ? "Driver"
            : !AreEqual(wanted.DriverOpts, volume.Request.DriverOpts) ? "DriverOpts"
            : Difference(volume.Spec, spec);
        if (!StackSteps.InStack(volume.Request.Labels, stack))
            draft.Refuse(RefusalKind.Conflict, $"cluster volume {volume.Name} exists and is not part of stack {stack}", where);
        else if (difference is not null)
            draft.Refuse(
                RefusalKind.Conflict, $"cluster volume {volume.Name} exists with another {difference}, which cannot be changed", where);
        if (spec.Availability == volume.Spec.Availability && AreEqual(wanted.Labels, volume.Request.Labels))
            return new(Noun, volume.Name, volume.Id, StackAction.Unchanged);
        Put(draft, volume with { Request = volume.Request with { Labels = wanted.Labels, ClusterVolumeSpec = spec } });
        return new(Noun, volume.Name, volume.Id, StackAction.Updated);
    }

    /// <summary>The names of the cluster volumes whose plugin gets the payload: it is the present version of their secret.</summary>
    internal static IReadOnlyList<string> UsersOf(Draft draft, StoredPayload payload) => draft.Secrets.ContainsKey(payload.Id)
        ? [.. draft.State.ClusterVolumeIndex.UsingSecret(payload.Content.Name).Select(id => draft.State.ClusterVolumes[id].Name)]
        : [];

    private static void Put(Draft draft, StoredClusterVolume volume) =>
        draft.Put(StoredKinds.ClusterVolumes, volume with { Version = draft.Version, UpdatedAt = draft.At });

    private static StoredClusterVolume? Find(Draft draft, string id)
    {
        if (draft.State.ClusterVolumes.TryGetValue(id, out var volume))
            return volume;
        draft.Refuse(RefusalKind.NotFound, $"volume {id} not found");
        return null;
    }

    /// <summary>Brings a spec into the form that is stored, so that specs that mean the same are equal.</summary>
    private static ClusterVolumeSpec Normalize(Draft draft, ClusterVolumeSpec spec, string where)
    {
        var access = spec.AccessMode ?? new();
        return spec with
        {
            AccessMode = access is { MountVolume: null, BlockVolume: null } ? access with { MountVolume = new() } : access,
            AccessibilityRequirements = spec.AccessibilityRequirements is { } given && given.Requisite.Count + given.Preferred.Count > 0
                ? new() { Requisite = [.. given.Requisite.Select(Sorted)], Preferred = [.. given.Preferred.Select(Sorted)] }
                : null,
            CapacityRange = spec.CapacityRange is { RequiredBytes: 0, LimitBytes: 0 } ? null : spec.CapacityRange,
            Secrets = [.. spec.Secrets.OrderBy(secret => secret.Key, StringComparer.Ordinal).Select(s => Resolve(draft, s, where))],
            Availability = spec.Availability ?? VolumeAvailability.Active,
        };

        static VolumeTopology Sorted(VolumeTopology topology) =>
            new() { Segments = new SortedDictionary<string, string>(topology.Segments.ToDictionary(), StringComparer.Ordinal) };
    }

    private static ClusterVolumeSecret Resolve(Draft draft, ClusterVolumeSecret reference, string where)
    {
        var secret = draft.Secrets.GetValueOrDefault(reference.Secret) ?? draft.SecretNamed(reference.Secret);
        if (secret is null)
            draft.Refuse(RefusalKind.Invalid, $"secret not found: {reference.Secret}", where);
        else if (!Utf8.IsValid(secret.Spec.Data ?? []))
            draft.Refuse(RefusalKind.Invalid, $"secret {secret.Spec.Name} is not UTF-8 text, and a CSI plugin takes only text", where);
        return reference with { Secret = secret?.Spec.Name ?? reference.Secret };
    }

    /// <summary>The first member but the availability in which two stored specs differ; null if they are equal.</summary>
    private static string? Difference(ClusterVolumeSpec a, ClusterVolumeSpec b)
    {
        (string Name, Func<ClusterVolumeSpec, ClusterVolumeSpec> Only)[] members =
        [
            (nameof(a.Group), s => new() { Group = s.Group }),
            (nameof(a.AccessMode), s => new() { AccessMode = s.AccessMode }),
            (nameof(a.AccessibilityRequirements), s => new() { AccessibilityRequirements = s.AccessibilityRequirements }),
            (nameof(a.CapacityRange), s => new() { CapacityRange = s.CapacityRange }),
            (nameof(a.Secrets), s => new() { Secrets = s.Secrets }),
        ];
        return Array.Find(members, member => ModelJson.Digest(member.Only(a)) != ModelJson.Digest(member.Only(b))).Name;
    }

    private static bool AreEqual(IReadOnlyDictionary<string, string> a, IReadOnlyDictionary<string, string> b) =>
        a.Count == b.Count && a.All(pair => b.TryGetValue(pair.Key, out var value) && value == pair.Value);
}
