using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>Calls that pause containers, change their limits, and show their processes and usage.</summary>
internal sealed class LimitApi(EngineDependencies parts)
{
    /// <summary>The time between two samples, the same as Docker's.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    internal void Map(ApiRouter router)
    {
        router.Map("POST", "/containers/{id}/pause", Permission.Admin, PauseAsync);
        router.Map("POST", "/containers/{id}/unpause", Permission.Admin, UnpauseAsync);
        router.Map("POST", "/containers/{id}/update", Permission.Admin, UpdateAsync);
        router.Map("GET", "/containers/{id}/top", Permission.ReadStack, TopAsync);
        router.Map("GET", "/containers/{id}/stats", Permission.ReadStack, StatsAsync);
    }

    private async Task PauseAsync(ApiRequest request)
    {
        await parts.Containers.PauseAsync(request.Argument("id"), request.Stop);
        await request.ReplyAsync(204);
    }

    private async Task UnpauseAsync(ApiRequest request)
    {
        await parts.Containers.UnpauseAsync(request.Argument("id"), request.Stop);
        await request.ReplyAsync(204);
    }

    private async Task UpdateAsync(ApiRequest request)
    {
        var wanted = OlderClients.Read(await request.BodyAsync<ContainerUpdateRequest>(), request.Version);
        await request.ReplyAsync(
            new ContainerUpdateReply { Warnings = await parts.Containers.UpdateAsync(request.Argument("id"), wanted, request.Stop) });
    }

    private async Task TopAsync(ApiRequest request) =>
        await request.ReplyAsync(
            await parts.Containers.Usage.ListProcessesAsync(request.Argument("id"), request.Query("ps_args"), request.Stop));

    /// <summary>
    /// In a stream, the first sample has no previous one. A single response waits for a second sample, unless <c>one-shot</c> is set.
    /// </summary>
    private async Task StatsAsync(ApiRequest request)
    {
        var (stream, oneShot) = (request.Flag("stream", otherwise: true), request.Flag("one-shot"));
        if (stream && oneShot)
            throw new ApiException(400, "cannot have stream=true and one-shot=true");
        var sample = await ReadAsync(request, null);
        if (!stream)
        {
            if (!oneShot && sample.Read != default)
            {
                await Task.Delay(Interval, parts.Time, request.Stop);
                sample = await ReadAsync(request, sample);
            }
            await request.ReplyAsync(sample);
            return;
        }

        var lines = await request.LinesAsync();
        while (true)
        {
            await lines.WriteAsync(sample, request.Stop);
            await Task.Delay(Interval, parts.Time, request.Stop);
            if (parts.Containers.TryFind(sample.Id) is null)
                return; // the container was removed, so the stream ends
            sample = await ReadAsync(request, sample);
        }
    }

    private async Task<ContainerStats> ReadAsync(ApiRequest request, ContainerStats? before)
    {
        var sample = await parts.Containers.Usage.ReadAsync(before?.Id ?? request.Argument("id"), request.Stop);
        return before is null ? sample : sample with { PreRead = before.Read, PreCpu = before.Cpu };
    }
}
