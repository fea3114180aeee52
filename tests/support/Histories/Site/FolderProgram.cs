using System.Diagnostics;
using System.Globalization;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Tests.Histories.Site;

/// <summary>Does in a real folder what each act's command does, without the cost of a process. Disposing it is a crash.</summary>
internal sealed class FolderProgram(string folder) : IDisposable
{
    /// <summary>The mode of a new file under a container's umask, which may differ from this process's.</summary>
    private const string NewFileMode = "644";

    private (SafeFileHandle File, string LastLine)? open;

    internal void Run(FileAct act)
    {
        var path = $"{folder}/{act.Path}";
        var needsFile = act.Kind is ActKind.Delete or ActKind.Rename or ActKind.ChangeOwner or ActKind.ChangeMode;
        if (needsFile && !Path.Exists(path))
            return;
        Action run = act.Kind switch
        {
            ActKind.Delete => () => Delete(path),
            ActKind.Rename => () => Rename(path, $"{folder}/{act.Argument}"),
            ActKind.ChangeOwner => () => ListNames().Where(act.Covers).ToList().ForEach(name => ChangeOwner(name, act.Argument)),
            ActKind.ChangeMode => () => ChangeMode(path, act.Argument),
            ActKind.Append => () => Append(path, act.Argument),
            ActKind.Open => () => Open(path, act.Argument),
            ActKind.WriteOpen => () => WriteOpen(act.Argument),
            _ => throw new UnreachableException(),
        };
        run();
    }

    /// <summary>Ends the program as SIGTERM does. Returns whether it has written.</summary>
    internal bool Stop()
    {
        if (open is not var (_, lastLine))
            return false;
        WriteOpen(lastLine);
        Dispose();
        return true;
    }

    internal FolderListing List()
    {
        var found = from name in ListNames()
                    let status = FileOps.Status($"{folder}/{name}")!.Value
                    let content = status.Kind == FileKind.Directory ? null : File.ReadAllText($"{folder}/{name}")
                    let mode = Convert.ToString(status.Permissions, 8)
                    select (name, status.Inode, new FolderEntry(content, $"{status.Uid}:{status.Gid}", mode));
        return FolderListing.Create([.. found], open is var (file, _) ? FileOps.Status(file).Inode : null);
    }

    /// <summary>Gives the folder an entry of a listing. Its directory exists.</summary>
    internal void Create(string name, FolderEntry entry)
    {
        if (entry.Content is null)
            Directory.CreateDirectory($"{folder}/{name}");
        else
            File.WriteAllText($"{folder}/{name}", entry.Content);
        ChangeOwner(name, entry.Owner);
        ChangeMode($"{folder}/{name}", entry.Mode);
    }

    public void Dispose()
    {
        open?.File.Dispose();
        open = null;
    }

    private IEnumerable<string> ListNames() =>
        Directory.GetFileSystemEntries(folder, "*", SearchOption.AllDirectories).Select(path => path[(folder.Length + 1)..]);

    private void ChangeOwner(string name, string owner)
    {
        var ids = Array.ConvertAll(owner.Split(':'), id => uint.Parse(id, CultureInfo.InvariantCulture));
        using var top = FileOps.OpenDirectory($"{folder}/.");
        FileOps.ChangeOwner(top, name, ids[0], ids[1]);
    }

    private void Open(string path, string lastLine)
    {
        Dispose();
        EnsureFile(path);
        open = (File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite), lastLine);
    }

    /// <summary>.NET has no O_APPEND, and another program may have appended since the last write.</summary>
    private void WriteOpen(string line)
    {
        var (file, _) = open ?? throw new InvalidOperationException("the program holds no file open");
        RandomAccess.Write(file, Encoding.UTF8.GetBytes($"{line}\n"), RandomAccess.GetLength(file));
    }

    private static void Delete(string path)
    {
        if (Directory.Exists(path))
            Directory.Delete(path, recursive: true);
        else
            File.Delete(path);
    }

    private static void Rename(string path, string target)
    {
        if (!Path.Exists(target))
            Directory.Move(path, target); // it moves a file too
    }

    private static void Append(string path, string line)
    {
        EnsureFile(path);
        if (!File.ReadAllLines(path).Contains(line))
            File.AppendAllText(path, $"{line}\n");
    }

    private static void EnsureFile(string path)
    {
        if (File.Exists(path))
            return;
        File.WriteAllText(path, "");
        ChangeMode(path, NewFileMode);
    }

    private static void ChangeMode(string path, string mode) => File.SetUnixFileMode(path, (UnixFileMode)Convert.ToInt32(mode, 8));
}
