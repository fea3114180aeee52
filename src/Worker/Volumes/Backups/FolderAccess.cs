using System.Globalization;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>The owner and mode of a snapshot's top folder as text, <c>999:999:700</c>. Databases refuse to start without them.</summary>
internal static class FolderAccess
{
    internal static string Read(string folder)
    {
        using var handle = FileOps.OpenDirectory(folder);
        var status = FileOps.Status(handle);
        return string.Create(CultureInfo.InvariantCulture, $"{status.Uid}:{status.Gid}:{Convert.ToString(status.Permissions, 8)}");
    }

    /// <summary>Leaves the folder as it is if an operator has removed or changed the snapshot's tag.</summary>
    internal static void Apply(string folder, string access)
    {
        if (access.Split(':') is not [var user, var group, { Length: > 0 and <= 4 } mode] || !mode.All(digit => digit is >= '0' and <= '7')
            || !uint.TryParse(user, CultureInfo.InvariantCulture, out var uid)
            || !uint.TryParse(group, CultureInfo.InvariantCulture, out var gid))
            return;
        using var handle = FileOps.OpenDirectory(folder);
        FileOps.ChangeOwner(handle, ".", uid, gid);
        FileOps.ChangeMode(handle, ".", Convert.ToUInt32(mode, 8));
    }
}
