using System.Collections.Immutable;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>A BuildKit session: a connection on which the builder calls the client for files, secrets and credentials.</summary>
internal sealed class ClientSession : IDisposable
{
    private readonly ImmutableHashSet<string> methods;
    private readonly CancellationTokenSource ended = new();
    private readonly Stream stream;
    private bool isOpened;

    /// <param name="methods">The paths of the methods that the client has.</param>
    /// <param name="key">The client's name for its build context, by which a later build finds the files again; empty: each build gets all
    /// files.</param>
    internal ClientSession(HijackedConnection taken, IEnumerable<string> methods, string key)
    {
        (Key, Ended) = (key, ended.Token);
        this.methods = methods.ToImmutableHashSet(StringComparer.OrdinalIgnoreCase);
        stream = taken.OpenStream(out var closed);
        Closed = closed;
        Calls = new(new() { Connect = _ => Connect(), HasOneConnection = true });
    }

    internal RpcChannel Calls { get; }

    internal string Key { get; }

    /// <summary>Ends when the client has closed the connection.</summary>
    internal Task Closed { get; }

    /// <summary>Cancelled when the client has closed the connection.</summary>
    internal CancellationToken Ended { get; }

    internal bool Has<TRequest, TResponse>(RpcMethod<TRequest, TResponse> method) => methods.Contains(method.Path);

    /// <summary>Serves until the client disconnects or the daemon stops.</summary>
    internal async Task RunAsync(CancellationToken stopping)
    {
        await using var stops = stopping.UnsafeRegister(static s => ((Stream)s!).Dispose(), stream);
        try
        {
            // The first call opens the connection. Without it, nobody would notice that the client has closed it.
            await Calls.CallAsync(SessionMethods.Health, new Nothing(), stop: stopping);
            await Closed;
        }
        catch (Exception gone) when (gone is RpcException or OperationCanceledException)
        {
            // Builds that need the client report it.
        }
        finally
        {
            await ended.CancelAsync();
            await stream.DisposeAsync();
            await Closed;
        }
    }

    public void Dispose()
    {
        Calls.Dispose();
        ended.Dispose();
        stream.Dispose();
    }

    private ValueTask<Stream> Connect()
    {
        if (isOpened)
            throw new IOException("the client has closed its session");
        isOpened = true;
        return new(stream);
    }
}
