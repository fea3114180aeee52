using System.Buffers.Binary;

namespace Orchestrator.Linux;

/// <summary>The access control list of a socket, acl(5), in the form of the kernel's <c>posix_acl_xattr.h</c>.</summary>
public static class SocketAcl
{
    private const ushort Owner = 0x01, OwningGroup = 0x04, Group = 0x08, Mask = 0x10, Others = 0x20, ReadAndWrite = 6;
    private const uint Version = 2, NoId = uint.MaxValue;
    private const int EntryBytes = 8;

    /// <summary>Lets a second group use a socket of the mode 0660. Does nothing on a file system without such lists.</summary>
    public static void AddGroup(string path, uint group)
    {
        ushort[] tags = [Owner, OwningGroup, Group, Mask, Others];
        var list = new byte[sizeof(uint) + (tags.Length * EntryBytes)];
        BinaryPrimitives.WriteUInt32LittleEndian(list, Version);
        foreach (var (index, tag) in tags.Index())
        {
            var entry = list.AsSpan(sizeof(uint) + (index * EntryBytes));
            BinaryPrimitives.WriteUInt16LittleEndian(entry, tag);
            BinaryPrimitives.WriteUInt16LittleEndian(entry[2..], tag == Others ? default : ReadAndWrite);
            BinaryPrimitives.WriteUInt32LittleEndian(entry[4..], tag == Group ? group : NoId);
        }

        using var parent = FileOps.OpenDirectory(Path.GetDirectoryName(path)!);
        ExtendedAttributes.SetIfSupported(parent, Path.GetFileName(path), "system.posix_acl_access", list);
    }
}
