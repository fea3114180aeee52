using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Deploys.State.Versions;

/// <summary>
/// Finds the services that an automatic rollback leaves at the new version. A program may upgrade its files when it starts, and its
/// former version then cannot read them.
/// </summary>
/// <remarks>Apply depends on the results, so a change here needs a capability.</remarks>
internal sealed class KeptServicePlan(ClusterState state, StoredDeploy deploy, AdvanceDeploy rollback)
{
    private readonly Dictionary<string, StackItem> former =
        deploy.Before.Where(item => item.Service is not null).ToDictionary(item => item.Name, StringComparer.Ordinal);

    /// <summary>A folder's volume has one version of its files. Managers of release 0.13.0 do not consider that.</summary>
    internal bool KnowsFolderVersions { get; init; }

    /// <summary>The services whose new version has started on data of the former version, and has not failed.</summary>
    internal List<Service> Writers => field ??= ListWriters();

    /// <summary>The reason why the stack cannot go back at all; null if it can.</summary>
    internal string? FindBlocker() => ListUnreadableData().Concat(ListSplitFolders()).FirstOrDefault();

    /// <summary>The version to go back to. A migration that has failed stays too, so that a console and a retry reach it.</summary>
    internal List<StackItem> ListItems()
    {
        var kept = Writers.Concat(state.ServiceIndex.InStack(deploy.Name).Where(s => s.Migration?.Hold == MigrationHold.Failed)).ToList();
        for (var i = 0; i < kept.Count; i++)
            kept.AddRange(ListNewDependencies(kept[i]).ExceptBy([.. kept.Select(known => known.Id)], other => other.Id));
        var items = kept.Select(service => StackItem.From(state, service)).ToList();
        return [.. deploy.Before.ExceptBy(items.Select(item => item.Key), item => item.Key, StringComparer.Ordinal), .. items];
    }

    /// <summary>A writer whose image is unchanged goes back with the services that share its changed folder.</summary>
    private List<Service> ListWriters()
    {
        var writers = state.ServiceIndex.InStack(deploy.Name).Where(HasDataOfNewVersion).Where(HasStarted).ToList();
        while (writers.Find(writer => MayFollowFolder(writer) && ListSharers(writer, writers).Any()) is { } follower)
            writers.Remove(follower);
        return writers;
    }

    private bool MayFollowFolder(Service writer)
    {
        if (rollback.MovedWriters.Contains(writer.Spec.Name) || former.GetValueOrDefault(writer.Spec.Name) is not { } own)
            return false;
        return ImageNames.For(own.Service!.Spec.TaskTemplate) == ImageNames.For(writer.Spec.TaskTemplate);
    }

    /// <summary>The services that would go back to another version of a folder whose files the deploy has changed for the writer.</summary>
    private IEnumerable<(string Service, string Volume)> ListSharers(Service writer, List<Service> kept) =>
        from folder in ListFolders(writer.Spec).Except(ListFolders(former.GetValueOrDefault(writer.Spec.Name)?.Service?.Spec))
        from item in deploy.Before
        where item.Service is { Spec.Mode.IsJob: false } && !kept.Exists(service => service.Spec.Name == item.Name)
        where ListFolders(item.Service!.Spec).Any(other => other.Volume == folder.Volume && IsChanged(item, other))
        select (item.Name, folder.Volume);

    /// <summary>A service that mounts only an unchanged part of a folder names the same version before and after the deploy.</summary>
    private bool IsChanged(StackItem item, (string Volume, string Files) folder) =>
        !ListFolders(state.ServiceIndex.Named(item.Name)?.Spec).Contains(folder);

    private IEnumerable<(string Volume, string Files)> ListFolders(ServiceSpec? spec) =>
        from mount in VolumeMounts.All(spec?.TaskTemplate ?? new())
        let files = PathMounts.ImageOf(mount)
        where KnowsFolderVersions && files is not null
        select (mount.Source!, files);

    private IEnumerable<string> ListSplitFolders() =>
        from writer in Writers
        from sharer in ListSharers(writer, Writers)
        select $"{writer.Spec.Name} has written data with its new version, and shares the files of {sharer.Volume} with {sharer.Service}";

    private IEnumerable<string> ListUnreadableData() =>
        from writer in Writers
        from item in ListFormerWriters(writer)
        where item.Name != writer.Spec.Name
        from data in Written(item).Intersect(WrittenData.BySpec(writer), StringComparer.Ordinal)
        where !WrittenData.BySpec(state.ServiceIndex.Named(item.Name)).Contains(data, StringComparer.Ordinal)
        select $"{writer.Spec.Name} has written {WrittenData.Describe(data)}, which {item.Name} may no longer read";

    private bool HasDataOfNewVersion(Service service) =>
        ListFormerWriters(service).Any() || rollback.MovedWriters.Contains(service.Spec.Name);

    private static IEnumerable<string> Written(StackItem item) => WrittenData.For(new(item.Id), item.Service!.Spec.TaskTemplate);

    /// <summary>A service that has only got another name runs the same program.</summary>
    private static bool HasSameProgram(ServiceSpec old, ServiceSpec spec) => old.Name == spec.Name
        ? SpecEquivalence.HasSameTasks(ReleaseContent.WithRestarts(old, spec), spec)
        : SpecEquivalence.HasSameTasks(ProgramOf(old), ProgramOf(spec));

    private static ServiceSpec ProgramOf(ServiceSpec spec)
    {
        var container = spec.TaskTemplate.WithPinnedImage().ContainerSpec ?? new();
        var program = new ContainerSpec
        {
            Image = container.Image, Command = container.Command, Args = container.Args, Env = container.Env,
        };
        return new() { TaskTemplate = new() { ContainerSpec = program } };
    }

    /// <summary>The service's own former version, or else those of other services, that ran another program on its data.</summary>
    private IEnumerable<StackItem> ListFormerWriters(Service service)
    {
        var data = WrittenData.BySpec(service).Except(rollback.UnwrittenData, StringComparer.Ordinal).ToHashSet(StringComparer.Ordinal);
        IEnumerable<StackItem> writers = former.GetValueOrDefault(service.Spec.Name) is { } own && data.IsSubsetOf(Written(own))
            ? [own]
            : former.Values.Where(item => item.Name == service.Spec.Name || HasCeased(item, data));
        return writers.Where(item => data.Overlaps(Written(item)) && !HasSameProgram(item.Service!.Spec, service.Spec));
    }

    private bool HasCeased(StackItem item, HashSet<string> data) =>
        data.Overlaps(Written(item).Except(WrittenData.BySpec(state.ServiceIndex.Named(item.Name)), StringComparer.Ordinal));

    /// <summary>A task that is still starting may be in the middle of its upgrade.</summary>
    private bool HasStarted(Service service)
    {
        var isServer = service is { Spec.Mode.IsJob: false, IsPruned: false } && !Migrations.Includes(state, service);
        var hasFailed = service.UpdateStatus is { IsPaused: true } || service.Spec.Name == deploy.Status.Step.Failure?.Service;
        if (!isServer || hasFailed)
            return false;
        var tasks = state.Tasks.OfService(service.Id).Where(task => ReferenceEquals(task.Spec, service.Spec.TaskTemplate)).ToList();
        var hasError = tasks.Exists(task => task.Status.Err is { Length: > 0 });
        var isStarting = !hasError && tasks.Exists(task => task is { IsLive: true, MayRun: true });
        return isStarting || tasks.Exists(task => task.IsServing);
    }

    private IEnumerable<Service> ListNewDependencies(Service service) =>
        from need in service.Spec.Orch?.DependsOn ?? []
        where !need.Optional && !former.ContainsKey(need.Service)
        let other = state.ServiceIndex.Named(need.Service)
        where other is not null && StackSteps.InStack(other.Spec.Labels, deploy.Name)
        select other;
}
