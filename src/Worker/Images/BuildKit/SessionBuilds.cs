using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Google.Protobuf;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.Build;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>
/// <c>POST /build?version=2</c>: older clients send the classic request, and provide files and secrets through a session.
/// </summary>
internal sealed class SessionBuilds(BuilderDependencies parts, ClientSessions sessions)
{
    private readonly ConcurrentDictionary<string, CancellationTokenSource> running = new(StringComparer.Ordinal);

    /// <summary>Builds, and responds with lines that hold the status in BuildKit's form.</summary>
    internal async Task RunAsync(ApiRequest call, BuildRequest request)
    {
        var session = call.Query("session") is { Length: > 0 } named ? await sessions.FindAsync(named, call.Stop) : null;
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(call.Stop, session?.Ended ?? CancellationToken.None);
        var id = call.Query("buildid") is { Length: > 0 } given ? given : Guid.NewGuid().ToString("N");
        if (!running.TryAdd(id, ends))
            throw new ApiException(409, $"the build {id} runs already");
        var status = new BuildStatus(id, parts.Time);
        var building = BuildAsync(
            request with
            {
                Client = session is null
                    ? request.Client // the body has the files
                    : new SessionClient(session, new((_, _) => Task.FromResult(session)) { Key = session.Key }, status),
                Events = status,
            },
            status, ends.Token);
        try
        {
            var lines = await call.LinesAsync();
            await foreach (var part in status.ReadAsync(call.Stop))
                await lines.WriteAsync(new("moby.buildkit.trace", part.ToByteArray()), BuildKitJson.TraceLine, call.Stop);
            if ((await building) is { } failure)
                await lines.WriteAsync(ProgressMessage.Failed(failure, 1), ImageJson.ProgressMessage, call.Stop);
            else
                await lines.WriteAsync(
                    new() { Id = "moby.image.id", Aux = new(status.Image) }, ImageJson.ProgressMessage, call.Stop);
        }
        finally
        {
            running.TryRemove(id, out _);
            await ((Task)building).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    /// <summary><c>POST /build/cancel</c>. An unknown build has ended already.</summary>
    internal Task CancelAsync(string id) => running.TryGetValue(id, out var build) ? build.CancelAsync() : Task.CompletedTask;

    /// <summary>Returns the reason if the build failed.</summary>
    private async Task<string?> BuildAsync(BuildRequest request, BuildStatus status, CancellationToken stop)
    {
        try
        {
            status.Image = await parts.Builds.BuildAsync(request, parts.Runner, NoProgress.Progress, stop);
            return null;
        }
        catch (ImageException e)
        {
            return e.Message;
        }
        catch (RpcException e)
        {
            return $"a call to the client failed: {e.Detail}";
        }
        catch (OperationCanceledException)
        {
            return "the build was cancelled";
        }
        finally
        {
            status.End();
        }
    }
}

/// <summary>One line of a build's response, as Docker's clients know it.</summary>
internal sealed record TraceLine([property: JsonPropertyName("id")] string Id, [property: JsonPropertyName("aux")] byte[] Aux);
