using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Runtime.Archives;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Archives;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build.Steps;

/// <summary>Selects the entries that a COPY or ADD writes, and their destinations.</summary>
internal sealed class CopySelection
{
    private readonly LayeredView to;
    private readonly CopyArguments request;
    private readonly List<CopyItem> items = [];
    private readonly HashSet<string> folders = new(StringComparer.Ordinal);
    private readonly Dictionary<(ulong Device, ulong Inode), string> inodes = [];

    private CopySelection(LayeredView to, CopyArguments request) => (this.to, this.request) = (to, request);

    /// <summary>Entries in the order in which they are written, parents first.</summary>
    /// <exception cref="ImageException">A source is missing, or the destination is not suitable.</exception>
    internal static ImmutableArray<CopyItem> Build(LayeredView to, CopyArguments request)
    {
        var plan = new CopySelection(to, request);
        plan.Run();
        return [.. plan.items];
    }

    /// <summary>The entries that create a directory and its parents (WORKDIR, VOLUME); none if the directory exists.</summary>
    internal static ImmutableArray<CopyItem> ForDirectory(LayeredView to, string path, string keyword, (uint Uid, uint Gid) owner, long now)
    {
        if (to.Find(path) is { } there)
        {
            return there.Status.Kind == FileKind.Directory
                ? []
                : throw ImageException.Invalid($"{keyword} failed: {path} exists and is not a directory");
        }
        var plan = new CopySelection(
            to, new() { Keyword = keyword, Sources = [], Destination = path, WorkingDir = "/", Owner = owner, Now = now });
        plan.Folder(to.Resolve(path).Trim('/'));
        return [.. plan.items];
    }

    /// <summary>A file or directory with everything in it, as entries below the root.</summary>
    internal static ImmutableArray<CopyItem> Everything(ViewNode source)
    {
        var plan = new CopySelection(new([]), new() { Keyword = "", Sources = [], Destination = "/", WorkingDir = "/", Now = 0 });
        plan.Put(source, "source");
        if (source.Status.Kind == FileKind.Directory)
            plan.Children(source, null, "source", "");
        return [.. plan.items];
    }

    /// <summary>A hash of names, attributes and content, but not of times. It decides whether a cached result can be used.</summary>
    internal static string Hash(ImmutableArray<CopyItem> items, CancellationToken stop)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var (entry, host, archive) in items)
        {
            stop.ThrowIfCancellationRequested();
            var line = string.Create(CultureInfo.InvariantCulture,
                $"{entry.Name}\0{entry.Kind}\0{entry.Mode}\0{entry.Uid}\0{entry.Gid}\0{entry.Size}\0{entry.LinkName}\0{archive is not null}\0");
            hash.AppendData(FileNames.Bytes(line));
            foreach (var (name, value) in entry.Xattrs)
            {
                hash.AppendData(FileNames.Bytes(name));
                hash.AppendData(value.AsSpan());
            }
            if (host.Length == 0)
                continue;
            using var content = FileOps.OpenForReading(host);
            hash.AppendData(SHA256.HashData(content));
        }
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private void Run()
    {
        var sources = CopySources.Find(request);
        var destination = ConfigChanges.Join(request.WorkingDir, request.Destination);
        var target = to.Resolve(destination).Trim('/');
        var existing = to.Find(destination);
        var isFolder = request.KeepsParents || request.Destination.EndsWith('/') || request.Destination is "." or ".."
            || existing?.Status.Kind == FileKind.Directory;
        if (sources.Count > 1 && !isFolder)
            throw CopySources.Failed(request,
                $"with more than one source file the destination must be a directory and end with a /, but {request.Destination} does not");
        foreach (var found in sources)
        {
            if (found.Node.Status.Kind == FileKind.Directory)
            {
                if (existing is not null && existing.Status.Kind != FileKind.Directory)
                    throw CopySources.Failed(request, $"cannot copy the directory {found.Node.Path} over the file {request.Destination}");
                var below = request.KeepsParents ? Under(target, found.Name) : target;
                Parents(found, target);
                Folder(below);
                Children(found.Node, to.FindLink(below), below, "");
            }
            else
            {
                One(found, target, isFolder);
            }
        }
    }

    private void One(FoundSource found, string target, bool intoFolder)
    {
        if (found is { Source.Unpacks: { } rarest, Node.Status.Kind: FileKind.Regular } && IsArchive(found.Node.HostPath, rarest))
        {
            Folder(target);
            var entry = new TarEntry { Name = target, Kind = TarKind.Directory };
            items.Add(new(entry, found.Node.HostPath, new(to, request, target)));
            return;
        }
        if (intoFolder)
            Folder(target);
        Parents(found, target);
        Put(found.Node, intoFolder ? Under(target, found.Name) : target);
    }

    /// <summary>With --parents, the directories above a source are copied with their attributes.</summary>
    private void Parents(FoundSource found, string target)
    {
        var above = EntryPath.Split(found.Name).Parent.Split('/', StringSplitOptions.RemoveEmptyEntries);
        for (var i = 1; request.KeepsParents && i <= above.Length; i++)
        {
            var name = string.Join('/', above[..i]);
            if (to.FindLink(Under(target, name)) is null
                && found.Source.From.Find(Under(found.Top, name)) is { Status.Kind: FileKind.Directory } folder
                && folders.Add(Under(target, name)))
                Put(folder, Under(target, name));
        }
    }

    /// <param name="there">The image's file at the target.</param>
    private void Children(ViewNode folder, ViewNode? there, string target, string prefix)
    {
        FileTree.EnsureStackSpace(target);
        foreach (var name in LayeredView.List(folder))
        {
            var child = LayeredView.Child(folder, name)!;
            var (below, path) = (Under(target, name), Under(prefix, name));
            var excluded = request.Excluded.Excludes(path);
            var old = there is null ? null : LayeredView.Child(there, name);
            if (!excluded && old is not null && !request.Replaces)
                RefuseOtherKind(child, old);
            if (child.Status.Kind != FileKind.Directory)
            {
                if (!excluded)
                    Put(child, below);
                continue;
            }
            // Something inside an excluded directory may be included again.
            if (!excluded)
            {
                folders.Add(below);
                Put(child, below);
            }
            Children(child, old, below, path);
        }
    }

    /// <summary>
    /// Many images have a link at <c>/bin</c>. A directory in its place would hide every program of the image, so this is an error, as with
    /// BuildKit.
    /// </summary>
    private void RefuseOtherKind(ViewNode source, ViewNode old)
    {
        var (isFolder, wasFolder) = (source.Status.Kind == FileKind.Directory, old.Status.Kind == FileKind.Directory);
        if (isFolder && !wasFolder)
        {
            var what = old.Status.Kind == FileKind.Symlink ? $"a link to {FileOps.ReadLink(old.HostPath)}" : "a file";
            throw CopySources.Failed(request, $"cannot copy to non-directory: /{old.Path} is {what} in the image");
        }
        if (wasFolder && !isFolder)
            throw CopySources.Failed(request, $"cannot replace to directory /{old.Path} with file: {source.Path} is not a directory");
    }

    private void Put(ViewNode source, string name)
    {
        request.Stop.ThrowIfCancellationRequested();
        if (HostEntries.Describe(source.HostPath, name, source.Status) is not { } entry)
            return;
        Folder(EntryPath.Split(name).Parent);
        entry = entry with
        {
            Uid = request.Owner?.Uid ?? entry.Uid,
            Gid = request.Owner?.Gid ?? entry.Gid,
            Mode = entry.Kind == TarKind.Symlink
                ? entry.Mode
                : request.Mode?.Invoke(entry.Mode, entry.Kind == TarKind.Directory) ?? entry.Mode,
        };
        var status = source.Status;
        if (status is { Kind: not FileKind.Directory, Links: > 1 } && !inodes.TryAdd((status.Device, status.Inode), name))
            items.Add(
                new(entry with
                {
                    Kind = TarKind.HardLink, LinkName = inodes[(status.Device, status.Inode)], Size = 0, Xattrs = TarEntry.NoXattrs,
                }, ""));
        else
            items.Add(new(entry, entry.Size > 0 ? source.HostPath : ""));
    }

    /// <summary>
    /// Adds a directory and its parents, each once. Those that exist keep the image's attributes, because the top layer's attributes are in
    /// effect.
    /// </summary>
    private void Folder(string path)
    {
        if (path.Length == 0 || !folders.Add(path))
            return;
        Folder(EntryPath.Split(path).Parent);
        items.Add(new(FolderEntry(to, path, request), ""));
    }

    /// <summary>The directory as the image has it, or a new one.</summary>
    internal static TarEntry FolderEntry(LayeredView image, string path, CopyArguments request) =>
        image.FindLink(path) is { Status.Kind: FileKind.Directory } node
            ? HostEntries.Describe(node.HostPath, path, node.Status)!
            : new()
            {
                Name = path + "/", Kind = TarKind.Directory, Mode = 0x1ed, Uid = request.Owner?.Uid ?? 0, Gid = request.Owner?.Gid ?? 0,
                ModifiedSeconds = request.Now,
            };

    /// <param name="rarest">The last compression that counts.</param>
    internal static bool IsArchive(string path, CompressionKind rarest = CompressionKind.Compress)
    {
        using var file = FileOps.OpenForReading(path);
        if (Compression.KindOf(file) > rarest)
            return false;
        try
        {
            using var plain = Compression.Open(file, Path.GetFileName(path));
            return new TarScanner(plain).Next() is not null;
        }
        catch (ImageException e) when (FileOps.Status(path)?.Size < TarHeader.BlockSize || e.Fault != ImageFault.Compression)
        {
            return false;
        }
    }

    private static string Under(string parent, string leaf) => parent.Length == 0 ? leaf : $"{parent}/{leaf}";
}
