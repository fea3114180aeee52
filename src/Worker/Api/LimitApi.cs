using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Api;

/// <summary>Calls that pause containers, change their limits, and show their processes and usage.</summary>
internal sealed class LimitApi(EngineParts parts)
{
    /// <summary>The time between two samples, the same as Docker's.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    internal void Map(ApiRouter router)
    {
        router.Map("POST", "/containers/{id}/pause", PauseAsync);
        router.Map("POST", "/containers/{id}/unpause", UnpauseAsync);
        router.Map("POST", "/containers/{id}/update", UpdateAsync);
        router.Map("GET", "/containers/{id}/top", TopAsync);
        router.Map("GET", "/containers/{id}/stats", StatsAsync);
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
        var wanted = await request.BodyAsync<ContainerUpdateRequest>();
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
        var reading = await ReadAsync(request, null);
        if (!stream)
        {
            if (!oneShot && reading.Read != default)
            {
                await Task.Delay(Interval, parts.Time, request.Stop);
                reading = await ReadAsync(request, reading);
            }
            await request.ReplyAsync(reading);
            return;
        }

        var lines = await request.LinesAsync();
        while (true)
        {
            await lines.WriteAsync(reading, request.Stop);
            await Task.Delay(Interval, parts.Time, request.Stop);
            if (parts.Containers.TryFind(reading.Id) is null)
                return; // the container was removed, so the stream ends
            reading = await ReadAsync(request, reading);
        }
    }

    private async Task<ContainerStats> ReadAsync(ApiRequest request, ContainerStats? before)
    {
        var reading = await parts.Containers.Usage.ReadAsync(before?.Id ?? request.Argument("id"), request.Stop);
        return before is null ? reading : reading with { PreRead = before.Read, PreCpu = before.Cpu };
    }
}
