using System.Text.Json;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Cli.Commands.Lab;

/// <summary>The lab's state file. One command at a time holds it, and every change is on the disk before the command continues.</summary>
internal sealed class LabFile : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);
    private readonly LabPlace place;
    private readonly FileStream held;
    private readonly Lock turn = new();

    private LabFile(LabPlace place, FileStream held, LabState? current)
    {
        this.place = place;
        this.held = held;
        Current = current;
    }

    /// <summary>Null if there is no lab, or its file was never written.</summary>
    internal LabState? Current { get; private set; }

    /// <summary>Waits until no other command holds the file.</summary>
    internal static async Task<LabFile> OpenAsync(LabPlace place, TimeProvider time, CancellationToken stop)
    {
        var lease = await HoldAsync(place, time, stop);
        try
        {
            return new LabFile(place, lease, Read(place));
        }
        catch
        {
            await lease.DisposeAsync();
            throw;
        }
    }

    /// <summary>The same for <c>lab down</c>, which also works if the file cannot be read: <see cref="Current"/> is null then.</summary>
    internal static async Task<LabFile> OpenUnreadAsync(LabPlace place, TimeProvider time, CancellationToken stop)
    {
        var lease = await HoldAsync(place, time, stop);
        LabState? state;
        try
        {
            state = Read(place);
        }
        catch (CommandException)
        {
            state = null;
        }

        return new LabFile(place, lease, state);
    }

    private static async Task<FileStream> HoldAsync(LabPlace place, TimeProvider time, CancellationToken stop)
    {
        LabFolder.RefuseForeign(place);
        Directory.CreateDirectory(place.Root);
        try
        {
            return await FileLock.WaitAsync(place.LockFile, Timeout, time, stop);
        }
        catch (IOException e) when (File.Exists(place.LockFile))
        {
            throw new CommandException(
                $"another 'orch lab' command has been changing lab '{place.Name}' for {Timeout.TotalMinutes:F0} minutes: {e.Message}");
        }
    }

    /// <summary>The state as of this boot; null if there is no lab.</summary>
    /// <exception cref="CommandException">The file cannot be read.</exception>
    internal static LabState? Read(LabPlace place)
    {
        if (!File.Exists(place.StateFile))
            return null;
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(place.StateFile), LabJson.Default.LabState)?.In(Boot());
        }
        catch (JsonException e)
        {
            throw new CommandException($"{place.StateFile} cannot be read: {e.Message}; remove the lab with 'orch lab down --name {place.Name}', which does not need the file");
        }
    }

    internal static string Boot() => File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();

    internal void Change(Func<LabState, LabState> change)
    {
        lock (turn)
            Write(change(Current ?? throw new InvalidOperationException("there is no lab to change")));
    }

    internal void Write(LabState state)
    {
        lock (turn)
        {
            Directory.CreateDirectory(place.Folder);
            WholeFile.Replace(place.StateFile, JsonSerializer.SerializeToUtf8Bytes(state, LabJson.Default.LabState));
            Current = state;
        }
    }

    /// <summary>Deletes the lock file too, after the lab has been removed.</summary>
    internal void Forget()
    {
        Current = null;
        File.Delete(place.LockFile);
    }

    public void Dispose() => held.Dispose();
}
