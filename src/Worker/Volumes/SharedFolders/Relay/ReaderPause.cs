using System.Diagnostics;
using System.Globalization;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay;

/// <summary>
/// Keeps a client from taking calls, so that they wait in the kernel's queue while it reconnects. It holds the client's reader thread with
/// ptrace, before its next read and so without any lock. The kernel lets the thread go on if the relay dies.
/// </summary>
internal sealed class ReaderPause
{
    private const int StackSize = 256 * 1024;

    /// <summary>After this time calls fail, so that a move which never ends does not keep a container from stopping.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan BeginTimeout = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously), ended = new();

    internal bool IsOver => ended.Task.IsCompleted;

    /// <summary>If the host forbids tracing, the pause is over at once, and calls fail until the client has reconnected.</summary>
    internal static async Task<ReaderPause> BeginAsync(int client)
    {
        var pause = new ReaderPause();
        new Thread(() => pause.Hold(client), StackSize) { IsBackground = true, Name = "pause" }.Start();
        await pause.begun.Task;
        return pause;
    }

    internal void End() => ended.TrySetResult();

    private static int FindReader(int client) => Directory.EnumerateDirectories(FormattableString.Invariant($"/proc/{client}/task"))
        .FirstOrDefault(thread => KernelFile.ReadOrNull($"{thread}/comm")?.TrimEnd() == GlusterFs.ReaderThread) is { } found
        ? int.Parse(Path.GetFileName(found), CultureInfo.InvariantCulture)
        : throw new IOException($"process {client} has no thread {GlusterFs.ReaderThread}");

    private void Hold(int client)
    {
        try
        {
            var waited = Stopwatch.StartNew();
            using var process = PidFd.Open(client);
            var reader = TracedProcess.Attach(FindReader(client), process);
            reader.RunUntilReadv(() => waited.Elapsed < BeginTimeout);
            begun.SetResult();
            ended.Task.Wait(MaxPause);
            reader.TryDetach();
        }
        catch (IOException failure)
        {
            Console.Error.WriteLine($"calls cannot wait for the next server: {failure.Message}");
        }
        finally
        {
            End();
            begun.TrySetResult();
        }
    }
}
