using System.Collections.Immutable;
using System.Diagnostics;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>A call that one of several endpoints can serve.</summary>
/// <param name="Endpoints">In the order in which they are tried.</param>
/// <param name="Scopes">What the credentials must allow.</param>
internal sealed record RegistryCall(
    RegistryClientSettings Host, ImmutableArray<RegistryEndpoint> Endpoints, ImmutableArray<string> Scopes, RegistryAuth Credentials)
{
    /// <summary>Stands for the responses of all managers that lack the image, which would hide the registry's error.</summary>
    private const string NotAtManagers = "no manager has it";

    /// <summary>Uses the first endpoint that answers. A mirror that fails in any way is skipped.</summary>
    internal async Task<T> RunAsync<T>(Func<RegistrySession, Task<T>> act, CancellationToken stop)
    {
        var failures = new List<string>();
        foreach (var endpoint in Endpoints)
        {
            using var session = new RegistrySession(endpoint, Scopes, Credentials, Host);
            try
            {
                if (endpoint != Endpoints[^1])
                    await session.PingAsync(stop); // before any progress is reported
                return await act(session);
            }
            catch (ImageException e) when (endpoint != Endpoints[^1] && (endpoint.IsMirror || e.Fault == ImageFault.Unreachable))
            {
                var failure = endpoint is { Member: not null, Peer: null } && e.Fault == ImageFault.NotFound ? NotAtManagers : e.Message;
                if (!failures.Contains(failure))
                    failures.Add(failure);
            }
            catch (ImageException e) when (e.Fault == ImageFault.Unreachable && failures.Count > 0 && !session.HasResponded)
            {
                throw new ImageException(e.Fault, string.Join("; ", failures.Append(e.Message)), e);
            }
        }
        throw new UnreachableException();
    }
}
