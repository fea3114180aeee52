using Orchestrator.Manager.Api;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.ProjectFiles.Api;
using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.Api;

/// <summary><c>/orch/volumes</c>: the volumes that belong to slots. A POST responds as soon as its request is stored.</summary>
internal sealed class OwnedVolumeApi(ClusterAccess access)
{
    private const int MaxNameLength = 255;

    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/orch/volumes", Permission.ReadStack, ListAsync);
        router.Map("GET", "/orch/volumes/{name}", Permission.ReadStack, InspectAsync);
        router.Map("GET", "/orch/stacks/{name}/sources", Permission.ReadStack, ListSourcesAsync);
        router.Map("POST", "/orch/volumes/{name}/move", Permission.Admin, MoveAsync);
        router.Map("POST", "/orch/volumes/{name}/abandon", Permission.Admin,
            r => ChangeAsync(r, new AbandonVolume(r.Argument("name")) { At = access.Now }));
        router.Map("POST", "/orch/volumes/{name}/backup", Permission.Deploy, BackUpAsync);
        router.Map("POST", "/orch/volumes/{name}/verify", Permission.Deploy,
            r => ChangeAsync(r, new VerifyVolume(r.Argument("name")) { At = access.Now }));
        router.Map("POST", "/orch/volumes/{name}/promote", Permission.Admin, PromoteAsync);
        router.Map("POST", "/orch/volumes/{name}/restore", Permission.Deploy, async r => await ChangeAsync(r, await ReadRestoreAsync(r)));
        router.Map("POST", "/orch/volumes/{name}/restore/preview", Permission.Deploy, DryRunRestoreAsync);
        router.Map("POST", "/orch/volumes/{name}/restore/cancel", Permission.Deploy,
            r => ChangeAsync(r, new CancelRestore(r.Argument("name")) { At = access.Now }));
    }

    internal static VolumeOverview Describe(ClusterState state, OwnedVolume volume, DateTimeOffset now) => new()
    {
        Volume = volume switch
        {
            // Clients wait for a restore while the record has a reset.
            { Reset: null, Restore: { IsDownloading: true } restore } => volume with { Reset = restore.ToReset() },
            { IsBeingFilled: true, Restore: { } fill } => volume with { Restore = fill with { From = new() { To = "", Password = "" } } },
            _ => volume,
        },
        Group = new VolumeGroup(state, volume).Volumes is { Count: > 1 } group
            ? [.. group.Select(other => other.Name).Where(name => name != volume.Name)]
            : null,
        Names = volume.Nodes.Append(volume.Reset?.Node ?? volume.Primary).Where(state.Nodes.ContainsKey)
            .Select(node => (Id: node.Value, Name: VolumeReasons.Hostname(state, node)))
            .Concat(volume.Services.Select(state.Services.GetValueOrDefault).OfType<Service>()
                .Select(service => (Id: service.Id.Value, service.Spec.Name)))
            .Distinct().ToDictionary(named => named.Id, named => named.Name, StringComparer.Ordinal),
        CannotFailOver = volume.IsUsed && volume.Policy.Copies > 0 && FailoverRules.FindBlocker(state, volume, now) is not null,
    };

    private Task ListAsync(ApiRequest request)
    {
        var problems = ProblemApi.OfVolumes(access.Manager, request);
        return request.ReplyAsync<IReadOnlyList<VolumeOverview>>(
            [.. access.StateFor(request).Volumes.Values.Select(v => Shown(v, problems))]);
    }

    private Task InspectAsync(ApiRequest request)
    {
        var volume = Find(access.StateFor(request), request.Argument("name"));
        return request.ReplyAsync(Shown(volume, ProblemApi.OfVolumes(access.Manager, request)));
    }

    private static OwnedVolume Find(ClusterState state, string name) => state.Volumes.GetValueOrDefault(name) ?? throw new ApiException(
        404, $"volume {name} not found among those that the cluster moves, copies and backs up. See: orch stack mounts STACK");

    private Task ListSourcesAsync(ApiRequest request)
    {
        var (stack, state, visible) = (StackApi.Name(request), access.State, access.StateFor(request).Volumes);
        var problems = ProblemApi.OfVolumes(access.Manager, request);
        var sources = new MountListPlan(state, stack, volume => visible.ContainsKey(volume.Name) ? Shown(volume, problems) : null).List();
        return sources.Count > 0 || state.ServiceIndex.InStack(stack).Any()
            ? request.ReplyAsync<IReadOnlyList<MountOverview>>(sources)
            : throw new ApiException(404, $"stack {stack} not found");
    }

    private VolumeOverview Shown(OwnedVolume volume, ILookup<string, ClusterProblem> problems) =>
        Describe(access.State, volume, access.Now) with
        {
            Problems = [.. problems[volume.Name].Select(problem => problem.Line)], IsStalled = access.Manager.Problems.IsStalled(volume),
            HasOnlyFailover = problems.Contains(volume.Name) && AreOfFailovers([.. problems[volume.Name]]),
            ProblemsSince = problems[volume.Name].Any(problem => problem is { Severity: ProblemSeverity.Critical, IsPast: false })
                ? null
                : problems[volume.Name].Max(problem => problem.Since),
        };

    /// <summary>Each one is a loss of writes, or the copy that has them.</summary>
    private static bool AreOfFailovers(List<ClusterProblem> problems) => problems.TrueForAll(problem =>
        problems.Exists(loss => loss.Type == ProblemTypes.VolumeWritesLost && loss.Argument("epoch") == problem.Argument("epoch")));

    private async Task MoveAsync(ApiRequest request)
    {
        var wanted = await request.StrictBodyAsync<VolumeMoveRequest>();
        Require(string.IsNullOrEmpty(wanted.Node) ? [new("Node", "expected the id or the hostname of a node")]
            : wanted.BytesPerSecond < 0 ? [new("BytesPerSecond", "must not be negative; 0 means no limit")]
            : []);
        var node = ClusterLookup.Node(access.State, wanted.Node);
        await ChangeAsync(request, new MoveVolume(request.Argument("name"), node.Id, wanted.BytesPerSecond) { At = access.Now });
    }

    /// <summary>
    /// With the parameter <c>set</c>, which lists the volumes of a stack, it is one backup of them all. The caller sees by their
    /// <see cref="OwnedVolume.BackupSet"/> which of them it covers, and gets the reason for any other from a request of its own.
    /// </summary>
    private Task BackUpAsync(ApiRequest request)
    {
        var (state, name) = (access.State, request.Argument("name"));
        var command = new BackUpVolume(name) { At = access.Now, IsInit = request.Flag("init") ? true : null };
        if (request.Query("set") is not { Length: > 0 } set)
            return ChangeAsync(request, command);
        var others = set.Split(',').Distinct(StringComparer.Ordinal).Where(other => other != name && state.Volumes.ContainsKey(other)
            && (request.Deployer is not { } user || BackupRights.RefuseChange(state, user.Spec, other) is null)).ToList();
        return ChangeAsync(request, command with { Set = BackupSetId.Create(), With = others.Count > 0 ? others : null });
    }

    /// <summary>Refuses what the restore itself would refuse, and changes nothing.</summary>
    private async Task DryRunRestoreAsync(ApiRequest request)
    {
        var (restore, state) = (await ReadRestoreAsync(request), access.State);
        if (request.Deployer is { } deployer)
            ApiUser.Demand(BackupRights.Refuse(state, deployer.Spec, restore).FirstOrDefault());
        if ((Preflight.Check(state, restore) ?? CommandApplier.DryRun(state, restore).Outcome.Refusal) is { } refusal)
            throw ClusterAccess.Refused(refusal);
        await request.ReplyAsync(204);
    }

    private async Task<RestoreVolume> ReadRestoreAsync(ApiRequest request)
    {
        var (wanted, name) = (await request.StrictBodyAsync<VolumeRestoreRequest>(), request.Argument("name"));
        var snapshot = wanted.Snapshot is { Length: > 0 } given ? given : "latest";
        var problems = (wanted.From is { } from ? BackupPolicyValidation.Check(from) : [])
            .Select(p => p with { Where = $"From.{p.Where}" }).ToList();
        var parts = wanted.With is { Count: > 0 } others ? others : null;
        Require(
        [
            .. problems, .. CheckName("name", name), .. CheckSource("", snapshot, wanted.SourceVolume),
            .. (parts ?? []).SelectMany((part, at) => part is { Name: not null, Snapshot: not null }
                ? CheckSource($"With[{at}].", part.Snapshot, part.SourceVolume)
                : [new($"With[{at}]", "expected a Name and a Snapshot")]),
        ]);

        // A deployer's new volume is made beside its source, because the deployer's constraints may exclude other nodes.
        var volumes = access.State.Volumes;
        var source = request.Deployer is null || volumes.ContainsKey(name) ? null : volumes.GetValueOrDefault(wanted.SourceVolume ?? name);
        var node = FindNode(wanted.Node) ?? source?.Primary;
        return new(name, ClusterAccess.NewId(), snapshot, node, wanted.From)
        {
            At = access.Now, SourceVolume = wanted.SourceVolume == name ? null : wanted.SourceVolume, With = parts,
        };
    }

    private static List<Problem> CheckSource(string where, string snapshot, string? volume) =>
    [
        .. SnapshotChoice.IsReference(snapshot)
            ? Array.Empty<Problem>()
            : [new($"{where}Snapshot", "expected \"latest\", or an id from \"orch volume snapshots\"")],
        .. volume is null ? [] : CheckName($"{where}SourceVolume", volume),
    ];

    private async Task PromoteAsync(ApiRequest request)
    {
        var (wanted, name) = (await request.StrictBodyAsync<VolumePromoteRequest>(), request.Argument("name"));
        var isStandby = wanted.Copy == VolumeCopyNames.Internal(name, VolumeCopyNames.Received);
        var copy = wanted.Copy is { Length: > 0 } given && !isStandby ? given : null;
        Require([.. CheckName("name", name), .. copy is null ? [] : CheckName("Copy", copy)]);
        var node = FindNode(wanted.Node);
        if (isStandby && node is { } named)
            RequireStandby(name, named);
        await ChangeAsync(request, new PromoteVolume(name, ClusterAccess.NewId(), node, copy) { At = access.Now });
    }

    /// <summary>In the log, a node without a copy's name stands for its standby copy only in this state, and else for other data.</summary>
    private void RequireStandby(string name, NodeId node)
    {
        var state = access.State;
        var volume = Find(state, name);
        if (!VolumePromotionSteps.MeansStandby(state, volume, node))
        {
            var host = VolumeReasons.Hostname(state, node);
            throw new ApiException(409, $"volume {name} cannot be promoted: " + (volume.TakesWrites(state)
                ? $"its node is up, and has newer data. \"orch volume move {name} {host}\" loses no write"
                : $"node {host} is not its standby. A copy that it still has becomes a diverged copy within minutes: "
                    + "\"orch volume ls --all\" then shows the name to promote"));
        }
    }

    private NodeId? FindNode(string? reference) => reference is { Length: > 0 } ? ClusterLookup.Node(access.State, reference).Id : null;

    internal static List<Problem> CheckName(string where, string name) =>
        name.Length is < 2 or > MaxNameLength || !char.IsAsciiLetterOrDigit(name[0])
        || !name.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or '-')
            ? [new(where, "a volume's name has at least two letters, digits, '_', '.' or '-', and begins with a letter or digit")]
            : [];

    private async Task ChangeAsync(ApiRequest request, VolumeCommand command)
    {
        if (command is not RestoreVolume)
            Find(access.State, command.Name);
        await access.ProposeAsync(command, request);
        await InspectAsync(request);
    }

    private static void Require(List<Problem> problems)
    {
        if (problems.Count > 0)
            throw ClusterAccess.Refused(new(RefusalKind.Invalid, problems));
    }
}
