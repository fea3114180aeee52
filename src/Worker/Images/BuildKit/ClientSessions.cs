using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>The open sessions by their ids. A build may ask for a session a moment before its client has opened it.</summary>
internal sealed class ClientSessions(TimeProvider time)
{
    private const string Id = "X-Docker-Expose-Session-Uuid";
    private const string Key = "X-Docker-Expose-Session-Sharedkey";
    private const string Method = "X-Docker-Expose-Session-Grpc-Method";

    private readonly AwaitableMap<ClientSession> sessions = new(time);

    /// <summary><c>POST /session</c>: takes the connection over until the client closes it.</summary>
    internal async Task ServeAsync(ApiRequest request)
    {
        var id = request.Http.Request.Headers[Id].ToString();
        request.DemandUpgrade("h2c");
        if (id.Length == 0)
            throw new ApiException(400, $"a session needs the header {Id}");
        if (sessions.Has(id))
            throw new ApiException(409, $"session {id} already exists");
        using var session = new ClientSession(await request.UpgradeAsync("h2c"), request.Http.Request.Headers[Method].Select(m => m ?? ""),
            request.Http.Request.Headers[Key].ToString());
        if (!sessions.TryAdd(id, session))
            return; // another connection was faster, and this one is closed
        try
        {
            await session.RunAsync(request.Stop);
        }
        finally
        {
            sessions.TryRemove(id, out _);
        }
    }

    /// <exception cref="ImageException">The client does not open the session.</exception>
    internal async Task<ClientSession> FindAsync(string id, CancellationToken stop) => await sessions.FindAsync(id, stop)
        ?? throw ImageException.Invalid(
            $"no active session for {id}: the client did not open it in {AwaitableMap<ClientSession>.WaitTimeout.TotalSeconds:0} seconds");
}
