using System.Text.Json;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>
/// The directory of one container below <c>DATA-ROOT/containers</c>: its records, generated files, log and the files that it wrote.
/// </summary>
/// <remarks>
/// Records are replaced by rename and not synced to disk. A crash of the daemon loses nothing, because the kernel keeps the page cache. A
/// crash of the machine ends every container anyway: a container whose record is then empty is removed as incomplete, and the cluster
/// creates its tasks again. A sync would cost milliseconds, while a whole start takes four.
/// </remarks>
internal sealed class ContainerDirectory(string containersRoot, string id)
{
    private const string ConfigName = "config.json";
    private const string StateName = "state.json";

    internal string Root { get; } = Path.Combine(containersRoot, id);
    internal string Upper => Path.Combine(Root, "upper");
    internal string Work => Path.Combine(Root, "work");
    internal string Merged => Path.Combine(Root, "merged");
    internal string Log => Path.Combine(Root, id + "-json.log");

    /// <summary>The log of the driver <c>local</c>, where Docker has it.</summary>
    internal string LocalLog => Path.Combine(Root, "local-logs", "container.log");

    /// <summary>Shared memory that other containers may join.</summary>
    internal string Shm => Path.Combine(Root, "shm");

    /// <summary>Whether the directory is neither a container nor the leftover of one: it is Docker's, or the operator's.</summary>
    internal bool IsForeign => !Path.Exists(File(ConfigName))
        && (id.Length != 64 || !id.All(char.IsAsciiHexDigitLower) || Path.Exists(File("config.v2.json")));

    internal string File(string name) => Path.Combine(Root, name);

    internal void Create()
    {
        // Only root may enter a container's directory, because layers hold set-uid programs.
        Directory.CreateDirectory(Root, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        Directory.CreateDirectory(Upper);
        Directory.CreateDirectory(Work);
        Directory.CreateDirectory(Merged);
        Directory.CreateDirectory(Path.GetDirectoryName(LocalLog)!);
    }

    /// <summary>Creates an empty layer, for an image that has none.</summary>
    internal string MakeEmpty() => Directory.CreateDirectory(File("empty")).FullName;

    internal void Write(StoredContainer container) =>
        Replace(ConfigName, ContainerJson.StoredContainer.Write(container));

    internal void Write(StoredState state) =>
        Replace(StateName, ContainerJson.StoredState.Write(state));

    /// <summary>Null when the record is missing or empty, because the container was not created completely.</summary>
    /// <exception cref="InvalidDataException">The record exists but cannot be read.</exception>
    internal StoredContainer? ReadContainer() =>
        Read(ConfigName, ContainerJson.StoredContainer,
            read => read.Id == id && read is { Name: not null, ImageId: not null, Config: not null, HostConfig: not null });

    /// <summary>As <see cref="ReadContainer"/>.</summary>
    internal StoredState? ReadState() => Read(StateName, ContainerJson.StoredState, _ => true);

    /// <summary>
    /// Deletes the record first. After a crash, a directory without a record is a leftover, so half a container never comes back.
    /// </summary>
    internal void Delete()
    {
        UnmountShm();
        if (!Directory.Exists(Root))
            return;
        System.IO.File.Delete(File(ConfigName));
        FileTree.Delete(Root);
    }

    /// <summary>Deletes the files that the container wrote. Its layer must not be mounted.</summary>
    internal void DeleteOwnFiles() => FileTree.Names(Upper).ForEach(name => FileTree.Delete(Path.Combine(Upper, name)));

    /// <summary>Unmounts the shared memory that other containers may join. A crash may have left it mounted.</summary>
    internal void UnmountShm()
    {
        if (!Directory.Exists(Shm))
            return;
        foreach (var point in Mounts.Below(Shm))
            Mounts.Unmount(point);
    }

    private void Replace(string name, byte[] content) => AtomicFile.ReplaceUnsynced(File(name), content, mode: AtomicFile.OwnerOnly);

    private T? Read<T>(string name, JsonType<T> type, Func<T, bool> isValid) where T : class
    {
        try
        {
            var text = System.IO.File.ReadAllBytes(File(name));
            if (!text.AsSpan().ContainsAnyExcept((byte)0))
                return null; // the machine lost power before the content reached the disk
            return type.Read(text) is { } read && isValid(read)
                ? read
                : throw new JsonException("it is incomplete, or belongs to another container");
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception e) when (!LoopWork.EndsProcess(e))
        {
            throw new InvalidDataException($"{name}: {e.Message}", e);
        }
    }
}
