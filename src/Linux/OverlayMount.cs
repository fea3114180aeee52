using System.Collections.Immutable;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>
/// An overlay file system of any number of layers that the kernel allows. mount(2) takes one page of options, and <c>lowerdir+</c> needs
/// Linux 6.8. So long lists name each directory by the number of a descriptor, relative to <c>/proc/self/fd</c>.
/// </summary>
/// <param name="Lowers">The top layer first.</param>
public sealed record OverlayMount(ImmutableArray<string> Lowers, string Upper, string Work)
{
    /// <summary>OVL_MAX_STACK.</summary>
    private const int MaxLayers = 500;

    private const int MountDataLimit = 4095;

    /// <summary>The options for mount(2); null: the paths are too long for it, or have characters that separate options.</summary>
    public string? PlainOptions => Options(path => path) is var options && Encoding.UTF8.GetByteCount(options) <= MountDataLimit
        && !Lowers.Add(Upper).Add(Work).Any(path => path.AsSpan().ContainsAny(":,\\")) ? options : null;

    /// <summary>Mounts it in this thread's mount namespace.</summary>
    public void Mount(string target)
    {
        if (PlainOptions is { } options)
        {
            Mounts.Mount("overlay", target, "overlay", 0, options);
            return;
        }

        using var tree = Detached(target);
        MountTree.Attach(tree, target);
    }

    /// <summary>Creates it without attaching it to a directory.</summary>
    /// <param name="scratch">Any other directory. It is covered for a moment in a private mount namespace.</param>
    /// <param name="cover">Called in that namespace with each lower directory, to mount something else in its place.</param>
    /// <exception cref="IOException">There are too many layers.</exception>
    public SafeFileHandle Detached(string scratch, Action<string>? cover = null)
    {
        if (Lowers.Length > MaxLayers)
            throw new IOException($"the image has {Lowers.Length} different layers, but Linux mounts at most {MaxLayers}");
        return PrivateMounts.Run(() =>
        {
            foreach (var lower in Lowers)
                cover?.Invoke(lower);
            MountByDescriptors(scratch);
            var tree = MountTree.Copy(scratch, recursive: false);
            Mounts.Unmount(scratch);
            return tree;
        });
    }

    private void MountByDescriptors(string target)
    {
        var opened = new List<SafeFileHandle>();
        try
        {
            var options = Options(path =>
            {
                opened.Add(FileOps.OpenDirectory(path));
                return $"{opened[^1].DangerousGetHandle()}";
            });
            Directory.SetCurrentDirectory("/proc/self/fd"); // a thread with its own mount namespace has its own current directory
            Mounts.Mount("overlay", target, "overlay", 0, options);
        }
        finally
        {
            opened.ForEach(directory => directory.Dispose());
        }
    }

    /// <summary>Without redirects and metacopy the upper directory holds the whole difference, so that it can become a layer.</summary>
    private string Options(Func<string, string> name) =>
        $"lowerdir={string.Join(':', Lowers.Select(name))},upperdir={name(Upper)},workdir={name(Work)},redirect_dir=off,metacopy=off";
}
