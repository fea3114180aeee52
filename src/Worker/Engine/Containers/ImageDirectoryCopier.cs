using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Worker.Engine.Containers.Files;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>Copies a directory of an image: content, owners, modes, times and attributes, links as links.</summary>
internal static class ImageDirectoryCopier
{
    /// <summary>False when the image has no directory at the path; the directory's own owner and mode count as content.</summary>
    internal static bool CopyTo(ImmutableArray<string> lowers, string path, string into)
    {
        if (new LayeredView(lowers).Find(path) is not { Status.Kind: FileKind.Directory } top)
            return false;
        Copy(top, "", into);
        return true;
    }

    /// <summary>Copies one file of the host under a name. False when it is missing.</summary>
    internal static bool CopyFile(string path, string name, string into)
    {
        if (FileOps.Status(path) is not { } status)
            return false;
        Copy(new("", path, status, []), name, into);
        return true;
    }

    private static void Copy(ViewNode top, string name, string into)
    {
        using var unpacker = new LayerUnpacker(into, WhiteoutMode.Keep);
        foreach (var (entry, host) in ViewEntries.From(top, name))
        {
            using var content = entry.Size > 0 ? FileOps.OpenForReading(host) : Stream.Null;
            unpacker.Apply(entry, content);
        }

        unpacker.Finish();
    }
}
