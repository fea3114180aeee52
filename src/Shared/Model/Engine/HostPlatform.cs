using System.Runtime.InteropServices;

namespace Orchestrator.Shared.Model.Engine;

/// <summary>The platform that this program runs on, under the names that images, Go and the kernel use.</summary>
public static class HostPlatform
{
    public const string Os = "linux";

    private static readonly (Architecture Runtime, string Image, string Machine)[] Names =
        [(System.Runtime.InteropServices.Architecture.X64, "amd64", "x86_64"),
            (System.Runtime.InteropServices.Architecture.Arm64, "arm64", "aarch64")];

    /// <summary>The oldest kernel that a host may have: that of RHEL 9 and its rebuilds.</summary>
    public static Version OldestKernel => new(5, 14);

    /// <summary>As images and Go name it.</summary>
    public static string Architecture { get; } = Own.Image;

    /// <summary>As <c>uname -m</c> names it.</summary>
    public static string Machine { get; } = Own.Machine;

    private static (Architecture Runtime, string Image, string Machine) Own
    {
        get
        {
            var runtime = RuntimeInformation.OSArchitecture;
            var name = runtime.ToString().ToLowerInvariant();
            return Names.Append((Runtime: runtime, Image: name, Machine: name)).First(n => n.Runtime == runtime);
        }
    }

    /// <summary>An architecture's name in images, given any of its names.</summary>
    public static string ImageArchitecture(string name)
    {
        foreach (var known in Names)
        {
            if (known.Machine == name)
                return known.Image;
        }

        return name;
    }
}
