using System.Security.Cryptography;
using System.Text;

namespace Orchestrator.Worker.Engine;

/// <summary>
/// The ID that distinguishes several daemons on one machine: six hex digits of the SHA-256 of the data root's canonical path.
/// </summary>
internal static class InstanceId
{
    internal static string FromDataRoot(string dataRoot)
    {
        var canonical = Path.TrimEndingDirectorySeparator(Path.GetFullPath(dataRoot));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(canonical)))[..6];
    }
}
