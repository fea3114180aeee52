using System.Globalization;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Engine.Api;

/// <summary><c>/containers</c>: creates, lists, starts, stops and removes this host's containers.</summary>
internal sealed class ContainerApi(EngineDependencies parts)
{
    /// <summary>The longest time that an inspection waits for a start. A hook of a device may hang.</summary>
    private static readonly TimeSpan LaunchTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The options that stock clients may send without an effect on Linux, and Docker's names for its defaults.</summary>
    private static readonly string[] WithoutEffect =
    [
        "HostConfig.Runtime=\"runc\"", "HostConfig.Runtime=\"io.containerd.runc.v2\"", "HostConfig.Isolation=\"default\"",
        "HostConfig.CpuCount", "HostConfig.CpuPercent", "HostConfig.KernelMemory", "HostConfig.KernelMemoryTCP",
    ];

    internal void Map(ApiRouter router)
    {
        router.Map("GET", "/containers/json", Permission.ReadStack, ListAsync);
        router.Map("POST", "/containers/create", Permission.Admin, CreateAsync);
        router.Map("POST", "/containers/prune", Permission.Admin, PruneAsync);
        router.Map("GET", "/containers/{id}/json", Permission.ReadStack, request => InspectAsync(request, request.Argument("id")));
        router.Map("GET", "/containers/{id}/{alias}/json", Permission.Admin, InspectLinkAsync);
        router.Map("GET", "/containers/{id}/logs", Permission.ReadStack, LogsAsync);
        router.Map("POST", "/containers/{id}/start", Permission.Admin, StartAsync);
        router.Map("POST", "/containers/{id}/stop", Permission.Admin, StopAsync);
        router.Map("POST", "/containers/{id}/restart", Permission.Admin, RestartAsync);
        router.Map("POST", "/containers/{id}/kill", Permission.Admin, KillAsync);
        router.Map("POST", "/containers/{id}/rename", Permission.Admin, RenameAsync);
        router.MapCancellable("POST", "/containers/{id}/wait", Permission.Admin, WaitAsync);
        router.Map("DELETE", "/containers/{id}", Permission.Admin, RemoveAsync);
        router.Map("DELETE", "/containers/{id}/{alias}", Permission.Admin, UnlinkAsync);
    }

    private async Task ListAsync(ApiRequest request)
    {
        var limit = request.Query("limit") is { Length: > 0 } text
            && int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) && number > 0
            ? number
            : (int?)null;
        var filters = request.Filters(ContainerQuery.KnownFilters);
        var found = parts.Containers.List(new ContainerQuery
        {
            All = request.Flag("all"),
            Limit = limit,
            Filters = filters.Values,
            Aliases = parts.Containers.Replicas.Aliases,
            Descendants = filters["ancestor"].SelectMany(parts.Images.DescendantsOf).ToHashSet(StringComparer.Ordinal),
        });
        if (request.Deployer is { } deployer)
            found = [.. found.Where(container => deployer.SeesService(container.Labels.GetValueOrDefault(TaskLabels.ServiceId, "")))];
        found = [.. found.Select(row => OlderClients.Show(WithPresentImage(row), request.Version))];
        await request.ReplyAsync(request.Flag("size") ? await parts.Containers.Content.WithSizesAsync(found, request.Stop) : found);
    }

    /// <summary>
    /// Shows the image's id if its name has moved to another image or was removed. A reference with a digest cannot move.
    /// </summary>
    private ContainerSummary WithPresentImage(ContainerSummary row) =>
        row.Image.Contains('@', StringComparison.Ordinal) || parts.Images.RefersTo(row.Image, row.ImageId)
            ? row
            : row with { Image = row.ImageId };

    /// <summary>The list of containers shows <c>CONTAINER/ALIAS</c> among the names of a link's target.</summary>
    private Task InspectLinkAsync(ApiRequest request)
    {
        var (container, alias) = (request.Argument("id"), request.Argument("alias"));
        var link = parts.Containers.TryFind(container)?.Container.Links.FirstOrDefault(link => link.Alias == alias);
        return InspectAsync(request, link?.ContainerId ?? throw new ContainerNotFoundException($"{container}/{alias}"));
    }

    private async Task InspectAsync(ApiRequest request, string reference)
    {
        // cAdvisor asks as soon as a cgroup appears, and never names a container that was not running then.
        if (parts.Containers.TryFind(reference)?.Launched is { IsCompleted: false } launched)
            await launched.WaitAsync(LaunchTimeout, parts.Time, request.Stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var inspected = parts.Containers.Inspect(reference);
        if (request.Flag("size") && await parts.Containers.Content.SizeAsync(inspected.Id, request.Stop) is { } size)
            inspected = inspected with { SizeRw = size.Written, SizeRootFs = size.Root };
        await request.ReplyAsync(OlderClients.Show(inspected, request.Version));
    }

    private async Task CreateAsync(ApiRequest request)
    {
        var wanted = await request.BodyAsync<ContainerCreateRequest>(WithoutEffect);
        if (PlatformQuery.One(request, "platform") is { } platform)
            parts.Images.DemandPlatform(wanted.Image, platform);
        var name = request.Query("name")?.TrimStart('/');
        var made = await parts.Containers.CreateAsync(wanted, name is "" ? null : name, request.Stop);
        request.Http.Features.Set(
            new CallProgram([.. wanted.Entrypoint ?? [], .. wanted.Cmd ?? []], []) { ContainerId = made.Id, Image = wanted.Image });
        await request.ReplyAsync(new ContainerCreateReply { Id = made.Id, Warnings = made.Warnings }, 201);
    }

    private async Task StartAsync(ApiRequest request)
    {
        var id = parts.Containers.Replicas.AdmitClientStart(request.Argument("id"));
        await request.ReplyAsync(await parts.Containers.StartAsync(id, request.Stop) ? 204 : 304);
    }

    private async Task StopAsync(ApiRequest request)
    {
        var (grace, signal) = (Grace(request), request.Query("signal"));
        var id = await parts.Containers.Replicas.AnnounceClientStopAsync(request.Argument("id"), signal, request.Stop);
        var wasRunning = await parts.Containers.StopAsync(id, grace, signal, request.Stop);
        await WaitForReleaseAsync(request);
        await request.ReplyAsync(wasRunning ? 204 : 304);
    }

    /// <summary>A client that has ended a container expects its names, addresses, ports and volumes to be free.</summary>
    private async Task WaitForReleaseAsync(ApiRequest request)
    {
        try
        {
            await parts.Containers.SettledAsync(request.Argument("id"), request.Stop);
        }
        catch (ContainerNotFoundException)
        {
            // It was removed at its exit, which releases everything too.
        }
    }

    private async Task RestartAsync(ApiRequest request)
    {
        var (grace, signal) = (Grace(request), request.Query("signal"));
        var id = parts.Containers.Replicas.AdmitClientStart(request.Argument("id"));
        await parts.Containers.RestartAsync(id, grace, signal, request.Stop);
        await request.ReplyAsync(204);
    }

    private async Task KillAsync(ApiRequest request)
    {
        await parts.Containers.KillAsync(
            request.Argument("id"), request.Query("signal") is { Length: > 0 } signal ? signal : null, request.Stop);
        await WaitForReleaseAsync(request);
        await request.ReplyAsync(204);
    }

    private async Task RenameAsync(ApiRequest request)
    {
        var name = request.Query("name")?.TrimStart('/');
        if (string.IsNullOrEmpty(name))
            throw new ApiException(400, "query parameter 'name' is required");
        await parts.Containers.RenameAsync(request.Argument("id"), name, request.Stop);
        await request.ReplyAsync(204);
    }

    private async Task RemoveAsync(ApiRequest request)
    {
        if (request.Flag("link"))
            throw new ApiException(409, "Conflict, cannot remove the default link name of the container: name the link as CONTAINER/ALIAS");
        await parts.Containers.RemoveAsync(
            request.Argument("id"), new() { Force = request.Flag("force"), Volumes = request.Flag("v") }, request.Stop);
        await request.ReplyAsync(204);
    }

    /// <summary><c>rm --link CONTAINER/ALIAS</c>.</summary>
    private async Task UnlinkAsync(ApiRequest request)
    {
        var (container, alias) = (request.Argument("id"), request.Argument("alias"));
        if (!request.Flag("link"))
            throw new ApiException(404, $"No such container: {container}/{alias}");
        await parts.Containers.UnlinkAsync(container, alias, request.Stop);
        await request.ReplyAsync(204);
    }

    private async Task WaitAsync(ApiRequest request)
    {
        var condition = request.Query("condition") switch
        {
            null or "" or "not-running" => WaitCondition.NotRunning,
            "next-exit" => WaitCondition.NextExit,
            "removed" => WaitCondition.Removed,
            var other => throw new ApiException(400, $"invalid condition: \"{other}\"; use not-running, next-exit or removed"),
        };
        var ended = parts.Containers.WaitAsync(request.Argument("id"), condition, request.Stop);
        // Send the headers before waiting, because the client starts the container when it receives them.
        request.Http.Response.ContentType = "application/json";
        await request.Http.Response.StartAsync(request.Stop);
        await request.Http.Response.BodyWriter.FlushAsync(request.Stop);
        await request.Http.Response.Body.WriteAsync(ModelJson.Write(await ended), request.Stop);
    }

    private async Task LogsAsync(ApiRequest request)
    {
        var reference = request.Argument("id");
        var query = request.LogQuery(parts.Time.GetUtcNow());
        var config = parts.Containers.Inspect(reference).Config;
        var records = parts.Containers.ReadLogsAsync(reference, query, request.Stop);
        request.MaskAs(config.Labels);
        var frames = await request.LogAsync(config.Tty ? LogFraming.Raw : LogFraming.Multiplexed, query);
        var details = request.Flag("details");
        await frames.WriteAllAsync(
            records, (record, frame) => frame.Write(record,
                details && record.Attributes is { } attributes ? LogFrames.Details([.. attributes]) : ""), request.Stop);
    }

    private async Task PruneAsync(ApiRequest request)
    {
        var now = parts.Time.GetUtcNow();
        var filters = request.Filters("label", "label!", "until");
        var until = filters["until"] is [var text]
            ? ApiTimes.Parse(text, now) ?? throw new ApiException(400, $"invalid filter 'until={text}'")
            : now;
        var (removed, bytes) = (new List<string>(), 0L);
        foreach (var container in parts.Containers.List(new ContainerQuery { All = true }))
        {
            if (parts.Containers.TryFind(container.Id) is not { } found || !parts.Containers.Ended.IsPrunable(found)
                || found.Container.Created > until // the row has only seconds
                || !filters.Labels("label", container.Labels) || filters["label!"].Any(l => ApiFilters.HasLabel(container.Labels, l)))
            {
                continue;
            }

            try
            {
                var size = await parts.Containers.Content.SizeAsync(container.Id, request.Stop);
                await parts.Containers.RemoveAsync(container.Id, new(), request.Stop);
                removed.Add(container.Id);
                bytes += size?.Written ?? 0;
            }
            catch (Exception e) when (e is ContainerConflictException or ContainerNotFoundException)
            {
                // Somebody has started or removed it since the list was made.
            }
        }

        parts.Events.PublishPrune("container", bytes);
        await request.ReplyAsync(new ContainerPruneReply { ContainersDeleted = removed, SpaceReclaimed = bytes });
    }

    /// <summary>The time in seconds that the container has to stop; -1: no limit; null: the container's own setting.</summary>
    private static TimeSpan? Grace(ApiRequest request) => request.Query("t") switch
    {
        null or "" => null,
        var text when int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var seconds) =>
            TimeSpan.FromSeconds(seconds),
        var text => throw new ApiException(400, $"query parameter 't' must be a number of seconds, not '{text}'"),
    };
}
