using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>
/// Creates sandboxes in advance on a thread of its own. This saves each new container about half a millisecond.
/// Only open descriptors keep them, so a daemon that dies leaves none behind.
/// </summary>
internal sealed class WarmNamespaces : IAsyncDisposable
{
    private readonly Channel<SandboxNamespace> ready;
    private readonly Func<string, SafeFileHandle> makeOwned;
    private readonly NamespaceThread thread = new("orch netns");
    private readonly CancellationTokenSource stop = new();
    private readonly Task filling;

    /// <param name="count">How many sandboxes are created in advance.</param>
    /// <param name="makeOwned">Creates a network namespace that belongs to the user namespace at the path.</param>
    internal WarmNamespaces(int count, Func<string, SafeFileHandle> makeOwned, TimeProvider time, ILogger log)
    {
        this.makeOwned = makeOwned;
        ready = Channel.CreateBounded<SandboxNamespace>(Math.Max(1, count));
        filling = count > 0
            ? new LoopWork("network", time, log).ForeverAsync("creating a sandbox in advance", FillAsync, stop.Token)
            : Task.CompletedTask;
    }

    /// <param name="ownerPath">The user namespace that owns the network namespace; null: the host's own. Only the host's are created in
    /// advance.</param>
    internal async ValueTask<SandboxNamespace> TakeAsync(string? ownerPath)
    {
        if (ownerPath is not null)
            return await thread.RunAsync(() => SandboxNamespace.Create(() => makeOwned(ownerPath)));
        return ready.Reader.TryRead(out var warm) ? warm : await thread.RunAsync(() => SandboxNamespace.Create());
    }

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await filling;
        while (ready.Reader.TryRead(out var unused))
            unused.Dispose();
        thread.Dispose();
        stop.Dispose();
    }

    private async Task FillAsync()
    {
        await ready.Writer.WaitToWriteAsync(stop.Token);
        var made = await thread.RunAsync(() => SandboxNamespace.Create());
        if (!ready.Writer.TryWrite(made))
            made.Dispose();
    }
}
