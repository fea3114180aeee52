using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Replication.Format;

/// <summary>A file's extended attributes in the order of their names, with its ACLs and capabilities. Equal by content.</summary>
internal sealed class AttributeSet : IEquatable<AttributeSet>
{
    private readonly (string Name, byte[] Value)[] attributes;

    private AttributeSet((string Name, byte[] Value)[] attributes) => this.attributes = attributes;

    internal static AttributeSet Empty { get; } = new([]);

    internal bool IsEmpty => attributes.Length == 0;

    internal static AttributeSet From(SafeFileHandle file)
    {
        if (ExtendedAttributes.List(file) is not { Length: > 0 } names)
            return Empty;
        var (found, bytes) = (new List<(string, byte[])>(), 0);
        foreach (var name in names.Where(IsCopied))
        {
            if (ExtendedAttributes.Get(file, name) is not { } value)
                continue;
            found.Add((name, value));
            bytes += value.Length;
            if (bytes > ChunkReader.MaxValueBytes)
                throw new LinuxException("copy more than 16 MiB of extended attributes", Errno.ERANGE);
        }

        return new([.. found]);
    }

    internal static AttributeSet Read(ChunkReader input)
    {
        var count = input.ReadNumber(ushort.MaxValue);
        if (count == 0)
            return Empty;
        var (found, bytes) = (new (string Name, byte[] Value)[count], 0);
        for (var i = 0; i < count; i++)
        {
            found[i] = (input.ReadText(), input.ReadBytes());
            bytes += found[i].Value.Length;
            if (!IsCopied(found[i].Name) || found[i].Name.Length > 255 || bytes > ChunkReader.MaxValueBytes)
                throw input.Invalid("an extended attribute is not allowed");
        }

        return new(found);
    }

    internal void Write(ChunkWriter output)
    {
        output.WriteNumber(attributes.Length);
        foreach (var (name, value) in attributes)
        {
            output.WriteText(name);
            output.WriteBytes(value);
        }
    }

    /// <summary>Also removes the file's other attributes, such as an ACL that it has inherited from its directory.</summary>
    internal void ApplyTo(SafeFileHandle file)
    {
        foreach (var name in ExtendedAttributes.List(file))
        {
            if (IsCopied(name) && !Has(name))
                ExtendedAttributes.Remove(file, name);
        }

        foreach (var (name, value) in attributes)
            ExtendedAttributes.Set(file, name, value);
    }

    public bool Equals(AttributeSet? other) =>
        ReferenceEquals(this, other) || (attributes.Length == other?.attributes.Length && attributes.Zip(other.attributes).All(
            pair => pair.First.Name == pair.Second.Name && pair.First.Value.AsSpan().SequenceEqual(pair.Second.Value)));

    public override bool Equals(object? obj) => Equals(obj as AttributeSet);

    public override int GetHashCode() => attributes.Length;

    private bool Has(string name) => Array.Exists(attributes, attribute => attribute.Name == name);

    /// <summary>
    /// The others belong to the host or its file system: the labels and signatures of security modules, the properties of btrfs, and the
    /// second form in which xfs shows ACLs.
    /// </summary>
    private static bool IsCopied(string name) => name.Split('.', 2) switch
    {
        ["user", _] or ["system", "posix_acl_access" or "posix_acl_default"] => true,
        ["trusted", var rest] => rest is not ("SGI_ACL_FILE" or "SGI_ACL_DEFAULT"),
        ["security", var rest] => rest is not ("selinux" or "evm" or "ima"),
        _ => false,
    };
}
