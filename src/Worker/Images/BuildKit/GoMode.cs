using Orchestrator.Files.Archives;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>
/// Go's <c>os.FileMode</c>, with which BuildKit's clients describe files. Its type bits are its own; the lowest nine bits are those of
/// Linux.
/// </summary>
internal static class GoMode
{
    private const uint Directory = 1u << 31;
    private const uint Symlink = 1u << 27;
    private const uint Device = 1u << 26;
    private const uint Fifo = 1u << 25;
    private const uint Socket = 1u << 24;
    private const uint Irregular = 1u << 19;
    private const uint SetUser = 1u << 23;
    private const uint SetGroup = 1u << 22;
    private const uint Character = 1u << 21;
    private const uint Sticky = 1u << 20;

    /// <summary>The kind and the permissions as Linux has them; no kind: a tar cannot have such a file.</summary>
    internal static (TarKind? Kind, uint Permissions) Read(uint mode)
    {
        var permissions = (mode & 0x1ff) | ((mode & SetUser) != 0 ? 0x800u : 0) | ((mode & SetGroup) != 0 ? 0x400u : 0)
            | ((mode & Sticky) != 0 ? 0x200u : 0);
        return (KindOf(mode), permissions);
    }

    internal static uint Write(TarKind kind, uint permissions) => (permissions & 0x1ff)
        | ((permissions & 0x800) != 0 ? SetUser : 0) | ((permissions & 0x400) != 0 ? SetGroup : 0)
        | ((permissions & 0x200) != 0 ? Sticky : 0)
        | kind switch
        {
            TarKind.Directory => Directory,
            TarKind.Symlink => Symlink,
            TarKind.Character => Device | Character,
            TarKind.Block => Device,
            TarKind.Fifo => Fifo,
            _ => 0,
        };

    private static TarKind? KindOf(uint mode)
    {
        if ((mode & (Socket | Irregular)) != 0)
            return null;
        if ((mode & Directory) != 0)
            return TarKind.Directory;
        if ((mode & Symlink) != 0)
            return TarKind.Symlink;
        if ((mode & Fifo) != 0)
            return TarKind.Fifo;
        return (mode & Device) == 0 ? TarKind.Regular : (mode & Character) != 0 ? TarKind.Character : TarKind.Block;
    }
}
