using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Compose.Values;

/// <summary>A device in the short form: <c>HOST[:CONTAINER][:rwm]</c>, or the name of a CDI device.</summary>
internal static class DeviceSpecs
{
    internal static Parsed<DeviceMapping> Parse(string text)
    {
        if (CdiName.Parse(text) is not null)
            return new DeviceMapping { PathOnHost = text, PathInContainer = text, CgroupPermissions = "rwm" };
        var parts = text.Split(':');
        (string Host, string Inside, string Access)? device = parts switch
        {
            [var host] => (host, host, "rwm"),
            [var host, var access] when IsAccess(access) => (host, host, access),
            [var host, var inside] => (host, inside, "rwm"),
            [var host, var inside, var access] when IsAccess(access) => (host, inside, access),
            _ => null,
        };
        return device is var (path, target, permissions) && path.StartsWith('/') && target.StartsWith('/')
            ? new DeviceMapping { PathOnHost = path, PathInContainer = target, CgroupPermissions = permissions }
            : Parsed<DeviceMapping>.Not($"'{text}' is not a device: write HOST[:CONTAINER][:rwm] with absolute paths");
    }

    private static bool IsAccess(string text) => text.Length is > 0 and <= 3 && text.All(c => c is 'r' or 'w' or 'm');
}
