using Orchestrator.Linux;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build;

/// <summary>Temporary folders of builds: <c>build/NAME/{context,upper,work}</c>; all of them are deleted when the daemon starts.</summary>
internal static class StageFolders
{
    internal static void Clear(string root)
    {
        Delete(root);
        PrivateFolder.Make(root);
    }

    internal static string New(string root, string kind)
    {
        var path = Path.Combine(root, $"{kind}-{Convert.ToHexStringLower(System.Security.Cryptography.RandomNumberGenerator.GetBytes(8))}");
        Directory.CreateDirectory(path);
        return path;
    }

    /// <summary>Unmounts what a step or a crashed daemon has left there, because deleting would reach into it.</summary>
    internal static void Delete(string path)
    {
        if (!Directory.Exists(path))
            return;
        foreach (var point in Linux.Mounts.Below(path))
            Linux.Mounts.Unmount(point);
        FileTree.Delete(path);
    }
}
