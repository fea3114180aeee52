using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace Orchestrator.Shared.Hosting;

/// <summary>The end of a child.</summary>
/// <param name="Output">Its standard output, if <see cref="ChildProcess.KeepsOutput"/>.</param>
/// <param name="Errors">The end of its standard error.</param>
/// <param name="IsTimedOut">It was ended because it took too long.</param>
public sealed record ChildExit(int Code, string Output, string Errors, bool IsTimedOut = false);

/// <summary>
/// A program that the daemon runs. It has only the variables of <see cref="Environment"/>, and the kernel kills it when the daemon dies,
/// on every host that has util-linux's <c>setpriv</c>.
/// </summary>
/// <param name="command">The program's path, and its arguments.</param>
public sealed class ChildProcess(IReadOnlyList<string> command)
{
    private const int MaxErrorLength = 8192;
    private const ConfigureAwaitOptions Quietly = ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;

    /// <summary>A program that the child has left behind may keep its output open.</summary>
    private static readonly TimeSpan OutputTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The kernel's signal comes when the parent <em>thread</em> ends, so a thread that never ends starts all children.</summary>
    private static readonly Lazy<BlockingCollection<Task>> Starts = new(() =>
    {
        BlockingCollection<Task> queue = [];
        new Thread(() =>
        {
            while (true)
                queue.Take(CancellationToken.None).RunSynchronously(TaskScheduler.Default);
        }) { Name = "orch children", IsBackground = true }.Start();
        return queue;
    });

    public Dictionary<string, string> Environment { get; init; } = ChildEnvironment.Create();

    public string Folder { get; init; } = "/";

    public string Input { get; init; } = "";

    /// <summary>
    /// If set, it writes the input in place of <see cref="Input"/>. The child sees the end of its input only if this succeeds, so it cannot
    /// take a part for all of it. The token is cancelled when the child has ended.
    /// </summary>
    public Func<Stream, CancellationToken, Task>? WriteInput { get; set; }

    /// <summary>If set, it reads the standard output to its end. Its failure is that of the run.</summary>
    public Func<Stream, Task>? ReadOutput { get; set; }

    public bool KeepsOutput { get; init; }

    /// <summary>If set, it receives the lines of both outputs, from any thread, and the result has neither.</summary>
    public Action<string>? OnLine { get; init; }

    /// <summary>Runs the child to its end. After the time limit or a cancellation, it is killed with its descendants.</summary>
    /// <exception cref="IOException">The child cannot be started.</exception>
    public Task<ChildExit> RunAsync(TimeSpan timeout, TimeProvider time, CancellationToken stop) =>
        RunAsync((_, exited) => exited.WaitAsync(timeout, time, stop), time, stop);

    /// <summary>The same with a limit of the caller's own.</summary>
    /// <param name="wait">Gets the child's pid and its exit. A child that still runs when this ends is killed.</param>
    public async Task<ChildExit> RunAsync(Func<int, Task, Task> wait, TimeProvider time, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        using var child = Start(readsErrors: true);
        using CancellationTokenSource reading = new(), running = new();
        using var input = child.StandardInput.BaseStream;
        var outputs = Task.WhenAll(
            ReadOutputAsync(child.StandardOutput, reading.Token), ReadAsync(child.StandardError, MaxErrorLength, reading.Token));
        var (writing, exited) = (WriteInputAsync(input, running.Token), child.WaitForExitAsync(CancellationToken.None));
        await wait(child.Id, exited).ConfigureAwait(Quietly);
        var isKilled = !exited.IsCompleted;
        if (isKilled)
            child.Kill(entireProcessTree: true);
        await exited;
        await running.CancelAsync();
        await writing.ConfigureAwait(Quietly); // a child that has closed its input says why in its errors
        await ((Task)outputs.WaitAsync(KeepsOutput && !isKilled ? Timeout.InfiniteTimeSpan : OutputTimeout, time, stop))
            .ConfigureAwait(Quietly);
        await reading.CancelAsync();
        var texts = await outputs;
        stop.ThrowIfCancellationRequested();
        return new(child.ExitCode, texts[0], texts[1], isKilled);
    }

    /// <summary>Starts a child without a time limit, which shares the daemon's standard error. The caller ends it.</summary>
    /// <exception cref="IOException">The child cannot be started.</exception>
    public Process StartLongLived() => Start(readsErrors: false);

    private Process Start(bool readsErrors)
    {
        var all = ChildEnvironment.FindProgram("setpriv") is { } setpriv ? [setpriv, "--pdeathsig=KILL", .. command] : command;
        var start = new ProcessStartInfo(all[0], all.Skip(1))
        {
            WorkingDirectory = Folder, UseShellExecute = false,
            RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = readsErrors,
        };
        start.Environment.Clear();
        foreach (var (name, value) in Environment)
            start.Environment[name] = value;
        var starting = new Task<Process>(() => Process.Start(start)!);
        Starts.Value.Add(starting, CancellationToken.None);
        try
        {
            return starting.GetAwaiter().GetResult();
        }
        catch (Win32Exception failure)
        {
            throw new IOException(failure.Message, failure);
        }
    }

    private async Task WriteInputAsync(Stream input, CancellationToken stop)
    {
        if (WriteInput is { } write)
            await write(input, stop);
        else
            await input.WriteAsync(Encoding.UTF8.GetBytes(Input), stop);
        await input.DisposeAsync();
    }

    private async Task<string> ReadOutputAsync(StreamReader output, CancellationToken stop)
    {
        if (ReadOutput is not { } read)
            return await ReadAsync(output, KeepsOutput ? int.MaxValue : 0, stop);

        // A child whose reader has failed ends at its next write.
        using (output)
            await read(output.BaseStream);
        return "";
    }

    /// <summary>Returns the last characters of an output.</summary>
    private async Task<string> ReadAsync(StreamReader output, int maxLength, CancellationToken stop)
    {
        var (kept, buffer) = (new StringBuilder(), new char[4096]);
        try
        {
            while (OnLine is not null && await output.ReadLineAsync(stop) is { } line)
                OnLine(line);
            while (await output.ReadAsync(buffer, stop) is > 0 and var length)
                kept.Append(buffer, 0, length).Remove(0, Math.Max(0, kept.Length - maxLength));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The child has ended, so what was read until now is its output.
        }

        return kept.ToString();
    }
}
