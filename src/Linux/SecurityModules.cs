namespace Orchestrator.Linux;

/// <summary>The state of the kernel's security modules AppArmor and SELinux.</summary>
public static class SecurityModules
{
    private const string Profiles = "/sys/kernel/security/apparmor/profiles";

    /// <summary>A kernel can have AppArmor and not use it.</summary>
    public static bool IsAppArmorEnabled() => KernelFile.ReadOrNull("/sys/module/apparmor/parameters/enabled")?.StartsWith('Y') == true;

    /// <summary>Whether securityfs is mounted, through which profiles are listed and loaded.</summary>
    public static bool HasAppArmorFiles() => File.Exists(Profiles);

    /// <summary>Null if the kernel's list is not mounted, or closed to this process, as it is in some containers.</summary>
    public static bool? IsAppArmorProfileLoaded(string name)
    {
        try
        {
            // Each line has the form NAME (MODE).
            return KernelFile.ReadOrNull(Profiles) is { } list ? $"\n{list}".Contains($"\n{name} (", StringComparison.Ordinal) : null;
        }
        catch (LinuxException closed) when (closed.Errno is Errno.EACCES or Errno.EPERM)
        {
            return null;
        }
    }

    /// <summary>Whether the process runs without an AppArmor profile. False if it has ended.</summary>
    public static bool IsUnconfined(int pid) => KernelFile.ReadOrNull($"/proc/{pid}/attr/apparmor/current")?.TrimEnd() == "unconfined";

    /// <summary><c>enforcing</c> or <c>permissive</c>; null if SELinux is off.</summary>
    public static string? SelinuxMode() => KernelFile.ReadOrNull("/sys/fs/selinux/enforce")?.Trim() switch
    {
        null => null,
        "0" => "permissive",
        _ => "enforcing",
    };
}
