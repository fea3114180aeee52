using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.ProjectFiles.State;

/// <summary>
/// Decides which version of the project's files the volume of a folder has. It follows the specs that operations store, so the start of a
/// task changes nothing. The rules, in order:
/// 1. The version of a migration or a canary is on trial, until the deploy goes on to the other tasks.
/// 2. Of the other versions that services name, the newest is wanted. A service that rolls back alone makes its version the newest.
/// 3. The volume gets that version when a task of it is prepared, so an image that cannot be pulled changes no file.
/// </summary>
internal sealed class VolumeFilesPlan
{
    private const int MaxVersions = 16;

    private readonly ClusterState state;
    private readonly OwnedVolume volume;
    private readonly List<(Service Service, string Image)> uses;
    private readonly string stack;

    internal VolumeFilesPlan(ClusterState state, OwnedVolume volume)
    {
        (this.state, this.volume) = (state, volume);
        uses =
        [
            .. from id in state.ServiceIndex.References.Mounting(volume.Name).Select(use => use.Service)
                   .Union(state.ServiceIndex.Global.Keys)
               let service = state.Services[id]
               let image = ImageOf(service.Spec.TaskTemplate)
               where image is not null && service is { PendingDelete: false, IsPruned: false }
               orderby service.SpecVersion.Index, service.Id
               select (service, image),
        ];
        stack = uses.Select(use => StackNames.FromLabels(use.Service.Spec.Labels)).LastOrDefault(name => name is not null) ?? "";
        uses.RemoveAll(use => StackNames.FromLabels(use.Service.Spec.Labels) != stack);
    }

    /// <summary>The version of the stack's present specs; null if none names one.</summary>
    internal string? Wanted => Versions.FindLast(image => Settled.Exists(use => use.Image == image));

    private StoredDeploy? Deploy => state.Deploys.GetValueOrDefault(stack);

    /// <summary>A volume of release 0.13.0 has no list yet. Its services' histories give the order.</summary>
    private IReadOnlyList<string> Known => field ??= volume.Files?.Versions ??
    [
        .. uses.Where(use => !Migrations.Includes(state, use.Service)).SelectMany(use => ServiceHistory.Read(state, use.Service).Revisions)
            .OrderBy(revision => revision.Stamp.At).Select(revision => ImageOf(revision.Spec.TaskTemplate))
            .OfType<string>().Distinct(StringComparer.Ordinal),
    ];

    /// <summary>The services that are not on trial. When every service is on trial, no task needs the earlier files.</summary>
    private List<(Service Service, string Image)> Settled => field ??= uses.FindAll(use => !IsOnTrial(use.Service, use.Image)) switch
    {
        [] when CanaryImage is null => uses,
        var settled => settled,
    };

    private List<string> Versions => field ??= ListVersions();

    private string? CanaryImage => uses.FindLast(use => !Known.Contains(use.Image) && RunsCanary(use.Service)).Image;

    private IEnumerable<ServiceTask> Tasks =>
        volume.Tasks(state).Concat(SharedFolderRules.ListTasks(state, volume.Name, volume.Share?.Services ?? []));

    /// <summary>Whether a task has to wait with its start, and the old task of its slot with its stop.</summary>
    internal static bool Holds(ClusterState state, OwnedVolume volume, ServiceTask task)
    {
        if (!PathMounts.Images(task.Spec).Any())
            return false;
        var plan = new VolumeFilesPlan(state, volume);
        if (plan.Next() is not { } order)
            return false;
        if (volume.Status.Files is not { Image: not null } status || status.Number != order.Number)
            return true;
        var own = plan.ImageOf(task.Spec);
        if (own == plan.Wanted)
            return own != order.Image || (status.Error is not null && own != status.Image);
        return status.Error is not null && own == order.Trial;
    }

    /// <summary>The order that the record should have.</summary>
    internal VolumeFiles? Next()
    {
        if (uses.Count == 0 || !volume.IsUsed)
            return null;
        var last = volume.Files;
        var image = last is null || IsWantedDue() ? Wanted ?? uses[^1].Image : last.Image;
        var trial = FindTrial() is { } tried && tried != image ? tried : null;
        var next = new VolumeFiles
        {
            Number = (last?.Number ?? volume.Status.Files?.Number ?? 0) + 1, Stack = stack, Image = image, Trial = trial,
            Deploy = Deploy?.Status.Id ?? 0, Versions = Versions,
        };
        if (last is null)
            return next;
        next = next with { Detached = ListDetached(last, next) };
        if ((image, trial) != (last.Image, last.Trial))
            return next with { IsDeploy = IsForward(last.Image, image) };
        var isRetry = volume.Status.Files is { Error: not null } && next.Deploy != last.Deploy;
        var freesCopy = (last.Detached.Count, next.Detached.Count, volume.Status.Files) is ( > 0, 0, { HasTrialCopy: true });
        return isRetry || freesCopy ? next with { IsDeploy = last.IsDeploy } : last with { Versions = Versions, Detached = next.Detached };
    }

    private Mount? MountOf(TaskSpec? template) =>
        VolumeMounts.All(template ?? new()).FirstOrDefault(mount => mount.Source == volume.Name && PathMounts.ImageOf(mount) is not null);

    private string? ImageOf(TaskSpec? template) => MountOf(template) is { } mount ? PathMounts.ImageOf(mount) : null;

    private bool IsOnTrial(Service service, string image)
    {
        if (service.Migration?.Hold == MigrationHold.Failed)
            return true;
        if (Known.Contains(image))
            return false;
        if (image == CanaryImage)
            return true;
        return Migrations.Includes(state, service)
            ? Deploy?.Status.Step.State != DeployState.Updating
            : StoredDeploy.FindUnproven(state, stack) is { Status.Step.IsEarly: true };
    }

    private bool RunsCanary(Service service)
    {
        if (service.UpdateStatus is not (null or { State: UpdateState.Updating or UpdateState.Paused, IsPromoted: false }))
            return false;
        var hasOtherSlots = CanaryOptions.Effective(service.Spec)?.Replicas < (ulong)ServiceIndex.SlotsOf(service);
        return hasOtherSlots && Tasks.Any(task => task.ServiceId == service.Id && IsOutdated(task));
    }

    private bool IsOutdated(ServiceTask task) =>
        task.IsLive && ImageOf(task.Spec) != ImageOf(state.Services.GetValueOrDefault(task.ServiceId)?.Spec.TaskTemplate);

    /// <summary>A trial that has succeeded lasts until the volume has its version.</summary>
    private string? FindTrial()
    {
        var running = uses.Except(Settled).Where(use => !Known.Contains(use.Image)).LastOrDefault(use => IsUnderWay(use.Service));
        return running.Image ?? CanaryImage ?? (volume.Files?.Trial == Wanted ? Wanted : null);
    }

    /// <summary>A migration that has failed can also be run by hand.</summary>
    private bool IsUnderWay(Service service)
    {
        if (service.Migration?.Hold == MigrationHold.Failed)
            return false;
        if (Deploy?.Pending is not null)
            return true;
        return Migrations.Includes(state, service) && state.Tasks.IndexFor(service.Id).Counts.Unfinished > 0;
    }

    private List<string> ListVersions()
    {
        var versions = Known.Union(Settled.Select(use => use.Image), StringComparer.Ordinal).ToList();
        foreach (var (_, image) in Settled.Where(use => IsRollingBackAlone(use.Service)))
        {
            versions.Remove(image);
            versions.Add(image);
        }

        return [.. versions.Where((image, index) => index >= versions.Count - MaxVersions || uses.Exists(use => use.Image == image))];
    }

    /// <summary>The rollback of a stack can fail while its services still roll back.</summary>
    private bool IsRollingBackAlone(Service service)
    {
        var isWithStack = Deploy is { Status.Step.State: DeployState.RollingBack } deploy && deploy.PhaseIn(state).IsOpen;
        return !isWithStack && IsRollingBack(service);
    }

    private bool IsRollingBack(Service service) => service.UpdateStatus?.State == UpdateState.RollbackStarted
        && ImageOf(service.PreviousSpec?.TaskTemplate) != ImageOf(service.Spec.TaskTemplate);

    private bool IsForward(string former, string image)
    {
        var isRollback = Deploy?.Status.State == DeployState.RollingBack || uses.Exists(use => IsRollingBack(use.Service));
        return !isRollback && Versions.IndexOf(image) > Versions.IndexOf(former);
    }

    private bool IsWantedDue()
    {
        if (Wanted is not { } wanted)
            return false;
        var prepared = Tasks.Where(task => task is { IsLive: true, Status.State: >= TaskState.Ready and <= TaskState.Running });
        return prepared.Any(task => ImageOf(task.Spec) == wanted) || !Tasks.Any(task => task.MayRun && IsOutdated(task));
    }

    /// <summary>The mount of a single file keeps showing the file that it began with.</summary>
    private List<TaskId> ListDetached(VolumeFiles last, VolumeFiles next)
    {
        var endedCopy = last.Trial != next.Trial && volume.Status.Files is { HasTrialCopy: true } ? last.Trial : null;
        return [.. Tasks.Where(task => task.MayRun && IsDetached(task)).Select(task => task.Id)];

        bool IsDetached(ServiceTask task)
        {
            if (last.Detached.Contains(task.Id))
                return true;
            if (MountOf(task.Spec) is not { } mount)
                return false;
            if (PathMounts.ImageOf(mount) == endedCopy)
                return true;
            var isFile = ProjectPath.Parse(PathMounts.Label(mount, PathMounts.PathLabel) ?? "/").IsFile;
            return isFile && last.Image != next.Image;
        }
    }
}
