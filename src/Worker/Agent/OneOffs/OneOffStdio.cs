using System.Globalization;
using Orchestrator.Runtime;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Agent.OneOffs;

/// <summary>Connects a one-off command's running container with its client.</summary>
internal sealed class OneOffStdio(ContainerHost containers, string id, IAttachSession session, RelayChannel client)
{
    /// <summary>Returns when the container's output has ended and all of it is sent.</summary>
    internal async Task RunAsync(OneOffRequest request, CancellationToken stop)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var inputs = Task.WhenAll(CopyInputAsync(request, over.Token), ApplyControlsAsync(over.Token));
        try
        {
            await Task.WhenAll(
                client.SendAllAsync(session.Output, RelayFrameKind.Data, stop),
                session.Error is { } error ? client.SendAllAsync(error, RelayFrameKind.Stderr, stop) : Task.CompletedTask);
        }
        finally
        {
            await over.CancelAsync();
            await inputs.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // input for a program that has ended is of no use
        }
    }

    private async Task CopyInputAsync(OneOffRequest request, CancellationToken stop)
    {
        if (!request.OpenStdin || session.Input is not { } input)
            return;
        while (await client.ReadAsync(stop) is { Kind: RelayFrameKind.Data } frame)
            await input.WriteAsync(frame.Payload, stop);
        if (!request.Tty && !client.Closed.IsCancellationRequested) // a program must not take a lost client's input for complete
            await session.CloseInputAsync();
    }

    private async Task ApplyControlsAsync(CancellationToken stop)
    {
        await foreach (var frame in client.Controls.ReadAllAsync(stop))
        {
            await (frame.Kind == RelayFrameKind.Resize
                ? containers.ResizeAsync(id, frame.Number >>> 16, frame.Number & ushort.MaxValue, stop)
                : containers.KillAsync(id, frame.Number.ToString(CultureInfo.InvariantCulture), stop));
        }
    }
}
