using System.Threading.Channels;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Json;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>
/// Runs an image operation and streams its progress as JSON lines. A failure before the first line is an ordinary error response; after it,
/// the last line carries the error, as Docker's clients expect.
/// </summary>
internal sealed class JsonProgressStream : IProgress<ProgressMessage>
{
    // Unbounded, because progress is reported synchronously and cannot wait. It holds only the output of this operation.
    private readonly Channel<ProgressMessage> waiting = Channel.CreateUnbounded<ProgressMessage>(
        new UnboundedChannelOptions { SingleReader = true });

    public void Report(ProgressMessage value) => waiting.Writer.TryWrite(value);

    internal static async Task RunAsync(ApiRequest request, Func<IProgress<ProgressMessage>, Task> operation)
    {
        var progress = new JsonProgressStream();
        var running = progress.RunAsync(operation);
        JsonLines? lines = null;
        try
        {
            await foreach (var message in progress.waiting.Reader.ReadAllAsync(request.Stop))
            {
                lines ??= await request.LinesAsync();
                await lines.WriteAsync(message, ImageJson.ProgressMessage, request.Stop);
            }
        }
        finally
        {
            // The request's token ends the operation too; nothing outlives the call.
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        try
        {
            await running;
        }
        catch (Exception failure) when (lines is not null && failure is not OperationCanceledException)
        {
            var code = (failure as ImageException)?.ExitCode ?? (EngineApi.Translate(failure) is null ? null : 1);
            await lines.WriteAsync(ProgressMessage.Failed(failure.Message, code), ImageJson.ProgressMessage, request.Stop);
            return;
        }

        if (lines is null)
            await request.LinesAsync();
    }

    private async Task RunAsync(Func<IProgress<ProgressMessage>, Task> operation)
    {
        try
        {
            await operation(this);
        }
        finally
        {
            waiting.Writer.TryComplete();
        }
    }
}
