namespace Orchestrator.Worker.Volumes.Plan;

/// <summary>A local volume's options as one mount(2).</summary>
/// <param name="Source">The device, directory or server's export.</param>
/// <param name="Type">The file system; null for a bind.</param>
/// <param name="Flags">MS_* flags.</param>
/// <param name="Data">The options that the file system itself reads.</param>
internal sealed record DeviceMountPlan(string Source, string? Type, ulong Flags, string? Data)
{
    private const ulong Bind = 0x1000;
    private const ulong Recursive = 0x4000;

    private static readonly Dictionary<string, ulong> Words = new(StringComparer.Ordinal)
    {
        ["ro"] = 1, ["nosuid"] = 2, ["nodev"] = 4, ["noexec"] = 8, ["sync"] = 16, ["dirsync"] = 128,
        ["noatime"] = 0x400, ["nodiratime"] = 0x800,
        ["bind"] = Bind, ["rbind"] = Bind | Recursive, ["relatime"] = 1 << 21, ["strictatime"] = 1 << 24, ["lazytime"] = 1 << 25,
    };

    /// <summary>Options that only repeat a default or clear a flag.</summary>
    private static readonly string[] Plain = ["rw", "suid", "dev", "exec", "async", "atime", "diratime", "defaults"];

    /// <summary>For a bind: ro, nosuid, nodev and noexec as MOUNT_ATTR_* flags. mount(2) ignores them when it creates a bind.</summary>
    internal ulong BindAttributes => (Flags & Bind) == 0 ? 0 : Flags & 0xf;

    internal bool IsRecursive => (Flags & Recursive) != 0;

    internal bool IsReadOnly => (Flags & 1) != 0;

    /// <summary>Null when the volume has no device and consists of its directory only.</summary>
    internal static DeviceMountPlan? FromOptions(IReadOnlyDictionary<string, string> options)
    {
        if (options.GetValueOrDefault("device") is not { Length: > 0 } device)
            return null;
        var flags = 0UL;
        var data = new List<string>();
        foreach (var word in options.GetValueOrDefault("o", "").Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            if (Words.TryGetValue(word, out var flag))
                flags |= flag;
            else if (!Plain.Contains(word))
                data.Add(word);
        }

        var type = options.GetValueOrDefault("type");
        return new DeviceMountPlan(
            device, (flags & Bind) != 0 || type == "none" ? null : type, flags, data.Count > 0 ? string.Join(',', data) : null);
    }

    /// <summary>
    /// The server in the option <c>addr=NAME</c> of a network file system; null when there is none. The kernel accepts only an IP address
    /// there.
    /// </summary>
    internal string? ServerName => Type is "nfs" or "nfs4" or "cifs" or "smb3"
        ? Data?.Split(',').FirstOrDefault(w => w.StartsWith("addr=", StringComparison.Ordinal))?[5..]
        : null;

    /// <summary>The same plan with the server's address instead of its name.</summary>
    internal DeviceMountPlan WithServer(string address) => this with
    {
        Data = string.Join(',', Data!.Split(',').Select(w => w.StartsWith("addr=", StringComparison.Ordinal) ? "addr=" + address : w)),
    };
}
