using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Server.Import.Plans;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Server.Import.Transfer;

/// <summary>Brings the images to the nodes before any service is stopped.</summary>
internal sealed class ImageCopier(ImportSession session, ImportLogins logins)
{
    /// <summary>No image has this program. A task that fails for it has its image, and has run none of the image's code.</summary>
    private const string NoProgram = "/orch-import-only-downloads";

    private const string Loaded = "Loaded image ID: ";

    private static readonly TimeSpan RegistryTimeout = TimeSpan.FromSeconds(15), PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan DownloadTimeout = TimeSpan.FromHours(1);

    /// <summary>Asks whether the cluster can pull the image, with the login that its services would have.</summary>
    internal async Task<ImageTransfer> AskRegistryAsync(ImageTransfer image, CancellationToken stop)
    {
        if (image.Pinned is null)
            return image;
        using var deadline = new Deadline(RegistryTimeout, session.Time, stop);
        try
        {
            await session.Orch.GetAsync<Shared.Model.Engine.DistributionReply>(
                $"/distribution/{EngineClient.Name(image.Pinned)}/json", deadline.Token, await logins.ForAsync(image.Pinned, stop));
            return image with { IsInRegistry = true };
        }
        catch (Exception e) when (e is EngineException || (e is OperationCanceledException && !stop.IsCancellationRequested))
        {
            return image; // the plan says that it is copied
        }
    }

    /// <summary>Returns the specs with the digests that <c>orch stack deploy</c> would resolve.</summary>
    internal async Task<List<ServiceSpec>> CopyAsync(ImportSteps steps, CancellationToken stop)
    {
        var pinned = new Dictionary<string, ServiceImage>(StringComparer.Ordinal);
        foreach (var image in steps.Images.Where(image => image is { IsInRegistry: false, Host: not null }))
            pinned[image.Name] = await CopyAsync(image, stop);
        return [.. steps.Services.Select(service => service.Spec.WithImage(pinned.GetValueOrDefault(service.Image) ?? Pulled(service)))];

        ServiceImage Pulled(Sources.SourceService service) => new(
            steps.Images.First(image => image.Name == service.Image).Pinned ?? service.Image,
            service.Spec.TaskTemplate.Placement?.Platforms ?? []);
    }

    /// <summary>Has every node that may run a service download its image. A manager's API can ask a node for that only by a task.</summary>
    /// <param name="specs">In the order of the steps' services.</param>
    internal async Task DownloadAsync(ImportSteps steps, IReadOnlyList<ServiceSpec> specs, CancellationToken stop)
    {
        var nodes = (await session.Orch.GetAsync<IReadOnlyList<Node>>("/nodes", stop)).Where(HostMatchPlan.TakesTasks).ToList();
        var running = steps.Services.Zip(specs).Where(pair => pair.First.IsRunning);
        await Concurrent.EachAsync(running.GroupBy(pair => pair.Second.TaskTemplate.ContainerSpec!.Image), async users =>
        {
            var wanted = nodes.Where(node => users.Any(user => PlacementConstraint.AllHold(user.Second.TaskTemplate.Placement, node)))
                .ToList();
            var errors = await DownloadAsync(
                users.Key, wanted.Count, [.. nodes.Except(wanted).Select(node => $"node.id!={node.Id}")], stop);
            var needed = users.SelectMany(user => user.First.Tasks).Select(task => steps.Nodes.GetValueOrDefault(task.Host)?.Id).ToList();
            foreach (var (node, error) in errors)
            {
                var name = nodes.Where(n => n.Id == node).Select(HostMatchPlan.NameOf).FirstOrDefault() ?? node.Value;
                var text = $"node {name} cannot get {users.Key}: {error}";
                if (needed.Contains(node) || errors.Count == wanted.Count)
                    throw new CommandException(text);
                session.Warn(text);
            }

            session.Report($"Downloaded {users.Key.Split('@')[0]} to {wanted.Count - errors.Count} of {nodes.Count} nodes");
        });
    }

    /// <summary>Returns the error of each node that did not get the image.</summary>
    private async Task<List<(NodeId Node, string Error)>> DownloadAsync(
        string image, int count, List<string> constraints, CancellationToken stop)
    {
        var spec = session.Helper.Service(
            "image", new() { Image = image, Command = [NoProgram], Init = false, User = "0" }, new() { GlobalJob = new() }, constraints);
        var id = (await session.Orch.SendAsync<ServiceSpec, ServiceCreateReply>(
            HttpMethod.Post, "/services/create", spec, stop, await logins.ForAsync(image, stop))).Id.Value;
        for (var began = session.Time.GetTimestamp(); ; await Task.Delay(PollInterval, session.Time, stop))
        {
            var ended = (await session.Services.TasksAsync([id], stop))
                .Where(task => task.Status.State.IsTerminal() || task.Status.NextAttempt is not null).DistinctBy(task => task.NodeId)
                .ToList();
            if (ended.Count >= count)
            {
                await session.Orch.DeleteIfExistsAsync($"/services/{id}", stop);
                return [.. ended.Where(task => task.Status.Err?.Contains(NoProgram, StringComparison.Ordinal) != true)
                    .Select(task => (task.NodeId, (task.Status.Err ?? "").Replace(spec.Name, "SERVICE", StringComparison.Ordinal)))];
            }

            if (session.Time.GetElapsedTime(began) > DownloadTimeout)
                throw new CommandException(
                    $"only {ended.Count} of {count} nodes have downloaded {image} within an hour: check orch node ls");
        }
    }

    private async Task<ServiceImage> CopyAsync(ImageTransfer image, CancellationToken stop)
    {
        var (repository, tag) = ImageTransferPlan.NameOfCopy(image);
        session.Report($"Copying image {repository}:{tag}");
        using var saved = await session.Docker[image.Host!].OpenAsync(HttpMethod.Get, $"/images/{image.Id}/get", null, stop);
        using var body = new StreamContent(await saved.Content.ReadAsStreamAsync(stop));
        using var response = await session.Orch.OpenAsync(HttpMethod.Post, "/images/load?quiet=1", body, stop);
        await using var output = new StringWriter();
        await ProgressStream.WriteAsync(response, new(output), stop);

        // With Docker's containerd store, an image has another id there than here.
        var id = output.ToString().Split('\n').FirstOrDefault(line => line.StartsWith(Loaded, StringComparison.Ordinal))?[Loaded.Length..]
            ?? image.Id;
        await session.Orch.SendAsync(HttpMethod.Post, EngineClient.Query($"/images/{id}/tag", ("repo", repository), ("tag", tag)), stop);
        return await session.Call.QueryRegistryAsync($"{repository}:{tag}", stop);
    }
}

/// <summary>The user's registry logins, for <c>--with-registry-auth</c>. Swarm's API does not return those that it stores.</summary>
internal sealed class ImportLogins(Invocation call, bool areSent)
{
    internal async Task<RegistryHeader?> ForAsync(string image, CancellationToken stop) =>
        areSent ? RegistryHeader.From(await call.CredentialsAsync(image, stop)) : null;

    internal Task<RegistryHeader?> ForAsync(StackSpec stack, CancellationToken stop) =>
        DeployRequest.FindCredentialsAsync(call, stack, areSent, stop);
}
