using Orchestrator.Runtime;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Engine.Containers.Health;

/// <summary>Runs one probe inside a container, and kills it when it takes too long.</summary>
internal sealed class ProbeRunner(IRuntime runtime, TimeProvider time)
{
    /// <summary>
    /// The time for which output is still read after the probe has ended. A process that it left behind may keep the output open.
    /// </summary>
    private static readonly TimeSpan OutputGrace = TimeSpan.FromSeconds(1);

    /// <param name="stdout">Receives the standard output; null: it is in the result, with the standard error.</param>
    /// <exception cref="OperationCanceledException">The caller has cancelled the probe.</exception>
    internal async Task<HealthProbe> RunAsync(
        string container, OciProcess process, TimeSpan timeout, CancellationToken stop, ProbeOutput? stdout = null)
    {
        var start = time.GetUtcNow();
        var output = new ProbeOutput();
        int code;
        using var deadline = new Deadline(timeout.Clamp(), time, stop);
        try
        {
            var launch = new ExecLaunch { ExecId = Guid.NewGuid().ToString("N"), Process = process, Stdout = true, Stderr = true };
            await using var session = await runtime.ExecAsync(container, launch, deadline.Token);
            using var reads = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token);
            var reading = Task.WhenAll(
                (stdout ?? output).ReadAsync(session.Output, reads.Token), output.ReadAsync(session.Error, reads.Token));
            try
            {
                code = (await session.Ended.WaitAsync(deadline.Token)).ExitCode;
                reads.CancelAfter(OutputGrace);
            }
            catch (OperationCanceledException)
            {
                await session.SignalAsync(Signals.Kill);
                throw;
            }
            finally
            {
                if (deadline.IsCancellationRequested)
                    await reads.CancelAsync();
                await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            var seconds = Text(timeout);
            var printed = output.ToString();
            return Probe(-1, printed.Length > 0
                ? $"Health check exceeded timeout ({seconds}): {printed}"
                : $"Health check exceeded timeout ({seconds})");
        }
        catch (RuntimeException e)
        {
            // The program does not exist, or the container is just ending.
            return Probe(-1, e.Message);
        }

        return Probe(code, output.ToString());

        HealthProbe Probe(int exit, string probeOutput) =>
            new() { Start = start, End = time.GetUtcNow(), ExitCode = exit, Output = probeOutput };
    }

    private static string Text(TimeSpan time) => time.TotalSeconds >= 1
        ? time.TotalSeconds.ToString("0.###", System.Globalization.CultureInfo.InvariantCulture) + "s"
        : time.TotalMilliseconds.ToString("0.###", System.Globalization.CultureInfo.InvariantCulture) + "ms";
}
