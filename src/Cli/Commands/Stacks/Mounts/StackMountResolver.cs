using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Local;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>
/// Gives every place that a stack's tasks write an owner, and sends the files that they mount. docs/design/paths.md has the rules.
/// </summary>
/// <param name="project">Null: the file does not come from a folder.</param>
internal sealed class StackMountResolver(Invocation call, ProjectFolder? project)
{
    internal bool IsDryRun { get; init; }

    /// <summary>Whether a registry may be asked for the volumes that an image declares.</summary>
    internal bool AsksRegistries { get; init; } = true;

    /// <summary>Receives a line for each path that is new or has changed.</summary>
    internal TerminalWriter Output { get; init; } = TerminalWriter.Discard;

    /// <exception cref="CommandException">A path cannot work. Nothing has been sent.</exception>
    internal async Task<StackSpec> ResolveAsync(StackSpec spec, ComposeFile file, string stack, CancellationToken stop)
    {
        var cluster = new StackPathClient(call, stack);
        var deployed = await cluster.GetMountsAsync(stop);
        var context = new MountContext(stack, file, deployed ?? new());
        List<ServiceSpec> services = [.. spec.Services];
        if (deployed is { OutdatedNodes: null })
            services = await ResolveAsync(spec, cluster, context, stop);
        else
            OlderClusterPlan.Check(context, call.Client.Address is { Tcp: null, Ssh: null } ? Path.Exists : null);
        DemandNoProblem(context);
        services = VolumeDefaultsPlan.Plan(services, context);
        services.ForEach(service => ReplicaVolumePlan.Describe(service, context));
        foreach (var line in context.Lines)
            await Output.WriteLineAsync($"{line}");
        await call.WarnAsync(context.Warnings.Select(warning => $"WARNING: {warning}"));
        return spec with { Services = services };
    }

    private static void DemandNoProblem(MountContext context)
    {
        if (context.Problems.Count > 0)
            throw new CommandException(string.Join('\n', context.Problems));
    }

    private static List<ServiceSpec> Replace(List<ServiceSpec> services, Func<ServiceSpec, Mount, IEnumerable<Mount>> replace) =>
        services.ConvertAll(service =>
            MountContext.WithMounts(service, MountContext.MountsOf(service).SelectMany(mount => replace(service, mount))));

    private static List<ServiceSpec> Convert(
        StackSpec spec, List<BoundPath> paths, List<BoundPath> travelling, List<Folder> folders, MountContext context) =>
        Replace([.. spec.Services], (service, mount) =>
        {
            if (mount.Type != "bind" || paths.Find(known => known.Source == mount.Source) is not { } path)
                return [mount];
            var targets = MountContext.MountsOf(service).Select(own => own.Target.TrimEnd('/')).ToHashSet(StringComparer.Ordinal);
            return travelling.Contains(path)
                ? FolderPlan.Convert(path, mount, folders, targets, context)
                : [NodePathPlan.Convert(path, path.Uses.First(use => use.Service.Name == service.Name && use.Mount == mount))];
        });

    /// <summary>
    /// All plans run before the first upload, because each can refuse the deploy. They do not depend on the images' digests.
    /// </summary>
    private async Task<List<ServiceSpec>> ResolveAsync(
        StackSpec spec, StackPathClient cluster, MountContext context, CancellationToken stop)
    {
        var paths = await SurveyAsync(BoundPath.List(spec, context), cluster, context, stop);
        var travelling = paths.FindAll(path => PathKindPlan.Travels(path, context, CanSend(path, context)));
        DemandNoProblem(context);
        var sender = new FolderSender(cluster, project, context);
        var prepared = await sender.PrepareAsync(FolderPlan.List(travelling, context, IsFile), stop);
        var declared = await ListDeclaredAsync(spec, cluster, context, stop);
        var trial = new MountContext(context.Stack, context.File, context.Deployed);
        Plan([.. prepared.Select(one => one.Folder with { Image = one.Folder.Image ?? "" })], trial);
        context.Problems.AddRange(trial.Problems);
        DemandNoProblem(context);
        var folders = new List<Folder>();
        foreach (var one in prepared)
            folders.Add(await sender.SendAsync(one, IsDryRun, stop));
        return Plan(folders, context);

        List<ServiceSpec> Plan(List<Folder> sent, MountContext messages)
        {
            var services = Convert(spec, paths, travelling, sent, messages)
                .ConvertAll(one => AnonymousVolumePlan.Plan(one, declared, messages));
            return NodePathPlan.Tie(ColocationPlan.Plan(services, messages), [.. paths.Except(travelling)], messages);
        }
    }

    private static async Task<List<BoundPath>> SurveyAsync(
        List<BoundPath> paths, StackPathClient cluster, MountContext context, CancellationToken stop)
    {
        var asked = paths.FindAll(path => PathKindPlan.NeedsNodes(path, context));
        var reports = await cluster.AskNodesAsync(new() { Paths = [.. asked.Select(path => path.NodeSource)] }, stop);
        if (asked.Exists(path => !path.IsDeployedAsBind && path.IsWritten))
        {
            context.Warnings.AddRange(reports.Where(node => node.Problem is not null)
                .Select(node => $"node {node.Hostname} may have files in the stack's new paths, which are then not used: {node.Problem}"));
        }

        return paths.ConvertAll(path => asked.Contains(path) ? path.With(reports) : path);
    }

    private bool? IsFile(string place) => project?.KindOf(place) is { } kind ? kind == LocalFileKind.Regular : null;

    /// <summary>A socket or a device means something only on its own host.</summary>
    private bool CanSend(BoundPath path, MountContext context)
    {
        if (project is null || path.Written.Place is not { } place || place.Contains("{{", StringComparison.Ordinal))
            return false;
        try
        {
            return project.KindOf(place) is null or LocalFileKind.Regular or LocalFileKind.Directory;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            if (path.Holders.Count == 0)
                context.Problems.Add($"{path.Written.At}: {place} cannot be sent: {unreadable.Message}");
            return false;
        }
    }

    /// <summary>The deployed image is read only if the new one has volumes, to tell which of them are new.</summary>
    private async Task<Dictionary<string, IReadOnlyList<string>>> ListDeclaredAsync(
        StackSpec spec, StackPathClient cluster, MountContext context, CancellationToken stop)
    {
        var read = new Dictionary<string, IReadOnlyList<string>?>(StringComparer.Ordinal);
        var changed = spec.Services.Where(one => !one.Mode.IsJob && !AnonymousVolumePlan.HasSameImage(one, context.FindDeployed(one)))
            .ToList();
        await cluster.PrefetchVolumesAsync(changed.Select(one => one.TaskTemplate.ContainerSpec!.Image).Where(IsLookedUp), stop);
        foreach (var service in changed)
        {
            var deployed = context.FindDeployed(service);
            if (await ReadAsync(service.TaskTemplate.ContainerSpec!.Image) is [_, ..] && deployed is not null)
                await ReadAsync(deployed.Image);
        }

        return read.Where(pair => pair.Value is not null).ToDictionary(pair => pair.Key, pair => pair.Value!);

        async Task<IReadOnlyList<string>?> ReadAsync(string image) => read.TryGetValue(image, out var known)
            ? known
            : read[image] = await cluster.ListVolumesAsync(image, IsLookedUp(image), stop);

        bool IsLookedUp(string image) => AsksRegistries && image.Contains('@', StringComparison.Ordinal);
    }
}
