using System.Text.Json;
using Orchestrator.Cli.Commands;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Server.Lab;

/// <summary>The lab's state file. One command at a time holds it, and every change is on the disk before the command continues.</summary>
internal sealed class LabFile : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);
    private readonly LabPaths paths;
    private readonly FileStream lockFile;
    private readonly Lock guard = new();

    private LabFile(LabPaths paths, FileStream held, LabState? current)
    {
        this.paths = paths;
        this.lockFile = held;
        Current = current;
    }

    /// <summary>Null if there is no lab, or its file was never written.</summary>
    internal LabState? Current { get; private set; }

    /// <summary>Waits until no other command holds the file.</summary>
    internal static async Task<LabFile> OpenAsync(LabPaths paths, TimeProvider time, CancellationToken stop)
    {
        var lease = await LockAsync(paths, time, stop);
        try
        {
            return new LabFile(paths, lease, Read(paths));
        }
        catch
        {
            await lease.DisposeAsync();
            throw;
        }
    }

    /// <summary>The same for <c>lab down</c>, which also works if the file cannot be read: <see cref="Current"/> is null then.</summary>
    internal static async Task<LabFile> OpenEvenIfCorruptAsync(LabPaths paths, TimeProvider time, CancellationToken stop)
    {
        var lease = await LockAsync(paths, time, stop);
        LabState? state;
        try
        {
            state = Read(paths);
        }
        catch (CommandException)
        {
            state = null;
        }

        return new LabFile(paths, lease, state);
    }

    private static async Task<FileStream> LockAsync(LabPaths paths, TimeProvider time, CancellationToken stop)
    {
        LabFolder.RefuseForeign(paths);
        Directory.CreateDirectory(paths.Root);
        try
        {
            return await FileLock.WaitAsync(paths.LockFile, Timeout, time, stop);
        }
        catch (IOException e) when (File.Exists(paths.LockFile))
        {
            throw new CommandException(
                $"another 'orch lab' command has been changing lab '{paths.Name}' for {Timeout.TotalMinutes:F0} minutes: {e.Message}");
        }
    }

    /// <summary>The state as of this boot; null if there is no lab.</summary>
    /// <exception cref="CommandException">The file cannot be read.</exception>
    internal static LabState? Read(LabPaths paths)
    {
        if (!File.Exists(paths.StateFile))
            return null;
        try
        {
            return LabJson.LabState.Read(File.ReadAllBytes(paths.StateFile))?.In(Boot());
        }
        catch (JsonException e)
        {
            throw new CommandException($"{paths.StateFile} cannot be read: {e.Message}; remove the lab with 'orch lab down --name {paths.Name}', which does not need the file");
        }
    }

    internal static string Boot() => File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();

    internal void Change(Func<LabState, LabState> change)
    {
        lock (guard)
            Write(change(Current ?? throw new InvalidOperationException("there is no lab to change")));
    }

    internal void Write(LabState state)
    {
        lock (guard)
        {
            Directory.CreateDirectory(paths.Folder);
            AtomicFile.Replace(paths.StateFile, LabJson.LabState.Write(state));
            Current = state;
        }
    }

    /// <summary>Deletes the lock file too, after the lab has been removed.</summary>
    internal void DeleteLockFile()
    {
        Current = null;
        File.Delete(paths.LockFile);
    }

    public void Dispose() => lockFile.Dispose();
}
