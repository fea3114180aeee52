using Orchestrator.Manager.Api;
using Orchestrator.Manager.Backups.Changes;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Backups.Api;

/// <summary>
/// Turns <see cref="StackSpec.DataFrom"/> into the <see cref="DeployStack.Fills"/> of one request. Each volume's future node reads the
/// repository first, so a backup that it cannot reach changes nothing.
/// </summary>
internal sealed class DataFromRequest(ClusterAccess access, ApiRequest request)
{
    /// <summary>A sentence for each new volume.</summary>
    private readonly List<string> lines = [];

    /// <exception cref="ApiException">The deploy is refused, or no volume can get a backup.</exception>
    internal async Task<Warned<DeployStack>> AddAsync(DeployStack deploy)
    {
        if (deploy.Spec.DataFrom is not { } source)
            return new(deploy, []);
        Admit(deploy.Name, source);
        deploy = deploy with { Spec = deploy.Spec with { DataFrom = null } };
        var trial = new PlannedRequest(access, request, deploy);
        var plan = new DataSourcePlan(trial.Before, (trial.DryRun ?? await trial.DryRunAsync()).State, deploy.Name, source);
        if (!plan.HasSourceStack)
            throw new ApiException(409, $"--data-from {source}: there is no such stack. Nothing was changed");
        var targets = plan.ListTargets();
        var fills = await ListFillsAsync(trial.Before, plan, targets.FindAll(target => target.IsNew), source);
        if (fills.Count == 0 && !targets.Exists(target => target is { IsNew: false, HasFileBackups: true }))
        {
            throw new ApiException(409, string.Join('\n', [
                $"--data-from {source}: stack {source} has no backup for any volume of stack {deploy.Name}. Nothing was changed",
                .. targets.Select(target => $"  {target.Name}: {ExplainEmpty(target, source)}"),
            ]));
        }

        lines.AddRange(plan.DescribeNodeFiles());
        if (fills.Count == 0)
            return new(deploy, lines);
        lines.Add($"The data has the passwords of {source}, whose variables and secrets are not copied. If a database refuses the login "
            + $"of {deploy.Name}, change the password in that database with \"orch exec\", and deploy again.");
        return new(deploy with { Fills = fills }, lines);
    }

    private static string ExplainEmpty(DataTarget target, string source) => target.Source switch
    {
        null => $"stack {source} has no such volume",
        { Policy.Backup: null, Name: var name } => $"{name} has no backup setting",
        { Policy.Backup.Dump: null, Name: var name } => $"{name} has no backup yet",
        { Name: var name } => $"the backups of {name} are dumps, which only a database can load. "
            + $"An admin can run \"orch volume cat {name} latest | orch exec -i {target.Use.Service.Spec.Name}.1 COMMAND\"",
    };

    private void Admit(string stack, string source)
    {
        if (source == stack)
            throw new ApiException(400, $"--data-from names another stack: \"orch volume restore\" restores a volume of {stack} itself");
        if (request.Deployer is { } deployer)
            ApiUser.Demand(BackupRights.RefuseDataFrom(deployer.Spec, source));
    }

    private async Task<List<VolumeFill>> ListFillsAsync(ClusterState state, DataSourcePlan plan, List<DataTarget> targets, string source)
    {
        var usable = new Dictionary<string, SavedVolume?>(StringComparer.Ordinal);
        foreach (var target in targets.Where(target => target.HasFileBackups))
        {
            var node = plan.ChooseNode(target) ?? throw new ApiException(
                409, $"--data-from {source}: no node can restore volume {target.Name}. That needs an active node "
                    + "that may run all of its tasks, and has their other volumes");
            usable[target.Source!.Name] = plan.ListUsable(target.Source, await ListAsync(state, target.Source, node));
        }

        var (fills, saved) = (new List<VolumeFill>(), usable.Values.OfType<SavedVolume>().ToList());
        var backup = saved.Count == 0 ? null : StackBackupPlan.FindComplete(saved) ?? StackBackupPlan.FindLatest(saved);
        foreach (var target in targets)
        {
            if (!target.HasFileBackups || backup?.Snapshots.GetValueOrDefault(target.Source!.Name) is not { } snapshot)
            {
                lines.Add($"Volume {target.Name} begins empty: {ExplainEmpty(target, source)}.");
                continue;
            }

            var (use, from) = (target.Use, target.Source!.Name);
            var options = SlotVolumes.Options(use.Service, use.Slot, use.Volume.Mount);
            fills.Add(new(target.Name, ClusterAccess.NewId(), plan.ChooseNode(target)!.Value, source, from, snapshot.Id, options));
            lines.Add($"Volume {target.Name} is filled from the backup {SnapshotChoice.Describe(snapshot)} of {from}.");
        }

        string?[] notices = backup is null ? [] : [StackBackupPlan.DescribeNewer(backup, saved), StackBackupPlan.DescribeSpread(backup)];
        lines.AddRange(notices.OfType<string>().Select(notice => $"In the backups of {source}, {notice}."));
        return fills;
    }

    private async Task<IReadOnlyList<BackupSnapshot>> ListAsync(ClusterState state, OwnedVolume volume, NodeId node)
    {
        try
        {
            var list = access.ListSnapshots ?? throw new ApiException(503, "this manager reads no backups");
            return await list(state, new(volume.Name, volume.Policy.Backup!, node, IsNodeNamed: true), request.Stop);
        }
        catch (ApiException e) when (e.Status == 404 && volume.Status.Backup is null or { Snapshot: null, MissingSnapshot: null })
        {
            return []; // the first backup creates the repository
        }
        catch (ApiException failure)
        {
            // The reason may name the repository.
            var host = VolumeReasons.Hostname(state, node);
            var reason = request.Deployer is null
                ? failure.Message
                : $"an admin sees the reason with \"orch volume snapshots --node {host} {volume.Name}\"";
            throw new ApiException(502, $"node {host} cannot read the backups of {volume.Name}, so nothing was changed: {reason}");
        }
    }
}
