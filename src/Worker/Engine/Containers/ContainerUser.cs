using Orchestrator.Linux;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>Looks users up in an image's own files, through its layers.</summary>
internal static class ContainerUser
{
    private const string Users = "etc/passwd", Groups = "etc/group";

    /// <param name="layers">What the container wrote first, then the image's layers from the top.</param>
    internal static UserPlan Find(IReadOnlyList<string> layers, string user, IReadOnlyList<string> moreGroups)
    {
        var view = new LayeredView([.. layers]);
        try
        {
            return UserPlan.Resolve(user, moreGroups, Read(view, Users), Read(view, Groups));
        }
        catch (InvalidContainerException e) when (Array.Find([Users, Groups], path => IsTooLong(view.Find(path))) is { } path)
        {
            // A file beyond the limit counts as empty, so that a container that needs no name still starts.
            throw new InvalidContainerException("User", $"{e.Message}: {InputFile.TooLong($"/{path}", InputFile.MaxBytes)}");
        }
    }

    /// <summary>Reads a file as the container would: links stay inside its root, and files that it deleted do not exist.</summary>
    private static string Read(LayeredView view, string path)
    {
        if (view.Find(path) is not { Status.Kind: FileKind.Regular } found || IsTooLong(found))
            return "";
        // A running container may have replaced the file by a link or a FIFO since then.
        using var folder = FileOps.OpenDirectory(Path.GetDirectoryName(found.HostPath)!);
        using var file = new StreamReader(
            new FileStream(FileOps.OpenForReading(folder, Path.GetFileName(found.HostPath)), FileAccess.Read, 0));
        var text = new char[(int)found.Status.Size];
        return new string(text, 0, file.ReadBlock(text));
    }

    private static bool IsTooLong(ViewNode? file) => file?.Status.Size > InputFile.MaxBytes;
}
