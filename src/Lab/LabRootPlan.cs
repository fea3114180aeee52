using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime.Launch;

namespace Orchestrator.Lab;

/// <summary>The root file system of a lab host.</summary>
/// <param name="Folder">Has the host's root directory, and the upper and the work directory of each layered directory.</param>
/// <param name="Layered">The machine's directories that the host changes only for itself, parents first.</param>
/// <param name="Shared">The machine's directories that the host uses as they are, with the mounts below them, parents first.</param>
public sealed record LabRoot(string Folder, ImmutableArray<string> Layered, ImmutableArray<(string Source, string Target)> Shared)
{
    public const string Root = "root", Upper = "upper", Work = "work";

    /// <summary>The name of a layered directory's upper and work directory.</summary>
    public static string NameOf(string directory) => directory[1..].Replace('/', '-');
}

/// <summary>The steps by which a host gets its own root, so that a directory which it creates there is its own too.</summary>
public static class LabRootPlan
{
    private const ulong ReadOnly = 1;
    private const ulong Remount = 0x20;
    private const ulong Bind = 0x1000;
    private const ulong Recursive = 0x4000;
    private const ulong Unbindable = 1 << 17;
    private const ulong Private = 1 << 18;
    private const int Detach = 2;

    public static ImmutableArray<LaunchStep> For(LabRoot root) =>
    [
        // Relative paths need no escapes in the options of an overlay.
        new LaunchStep($"chdir {root.Folder}", SystemCall.chdir, root.Folder),
        Step.Mount(LabRoot.Root, LabRoot.Root, null, Bind),
        // The new root is below a shared directory, whose copy must not have it again.
        Step.Mount(null, LabRoot.Root, null, Unbindable),
        .. root.Layered.SelectMany(Layer),
        .. root.Shared.SelectMany(bind => Share(root, bind.Source, bind.Target)),
        Step.Mount(null, LabRoot.Root, null, Private),
        new LaunchStep("chdir to the host's root", SystemCall.chdir, LabRoot.Root),
        new LaunchStep("pivot_root", SystemCall.pivot_root, ".", "."),
        new LaunchStep("unmount the machine's root", SystemCall.umount2, ".", Detach),
        new LaunchStep("chdir /", SystemCall.chdir, "/"),
    ];

    /// <summary>
    /// The directory stays read-only if the kernel takes it for no layer, as with FAT or a second overlay. Without "volatile", each
    /// host's end would sync the machine's whole disk.
    /// </summary>
    private static IEnumerable<LaunchStep> Layer(string directory) =>
    [
        Step.Mount(directory, LabRoot.Root + directory, null, Bind),
        Step.Mount(null, LabRoot.Root + directory, null, Bind | Remount | ReadOnly),
        Step.Mount(
            "overlay", LabRoot.Root + directory, "overlay", 0,
            $"lowerdir={directory},upperdir={LabRoot.Upper}/{LabRoot.NameOf(directory)},"
                + $"workdir={LabRoot.Work}/{LabRoot.NameOf(directory)},index=off,volatile") with
        {
            Tolerate = [Errno.EINVAL, Errno.ENODEV],
        },
    ];

    private static IEnumerable<LaunchStep> Share(LabRoot root, string source, string target) =>
    [
        .. Step.MakeDirectories($"{root.Folder}/{LabRoot.Root}{target}"),
        Step.Mount(source, LabRoot.Root + target, null, Bind | Recursive),
    ];
}
