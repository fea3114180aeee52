namespace Orchestrator.Shared.Hosting;

/// <summary>
/// A file that only one process can hold open at a time. On Linux, .NET's <c>FileShare.None</c> is flock(LOCK_EX | LOCK_NB), which the
/// kernel releases however the process ends. Never open content files this way: after writing a file and renaming it into place, the writer
/// would block its readers until it closes the file. So would a program that is being started at that moment, because it holds the
/// inherited descriptor until it execs.
/// </summary>
public static class FileLock
{
    /// <summary>Creates the file if it does not exist, and holds the lock until the stream is closed.</summary>
    /// <exception cref="IOException">Another process holds the lock, or the file cannot be opened.</exception>
#pragma warning disable RS0030 // the one place that wants the lock
    public static FileStream Take(string path) => new(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
#pragma warning restore RS0030

    /// <summary>As <see cref="Take"/>, but waits for another holder.</summary>
    /// <exception cref="IOException">The lock is still held after that time, or the file cannot be opened.</exception>
    public static async Task<FileStream> WaitAsync(string path, TimeSpan timeout, TimeProvider time, CancellationToken stop)
    {
        for (var began = time.GetTimestamp(); ;)
        {
            try
            {
                return Take(path);
            }
            catch (IOException) when (File.Exists(path) && time.GetElapsedTime(began) < timeout)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(20), time, stop);
            }
        }
    }
}
