using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build.Steps;

/// <summary>Finds users and groups in the image's own /etc/passwd and /etc/group.</summary>
internal static class ImageAccounts
{
    /// <summary>
    /// Reads a value of --chown: <c>user</c> or <c>user:group</c>, names or numbers. As with BuildKit, a name alone has its own group,
    /// and a number alone is the group's, too.
    /// </summary>
    internal static (uint Uid, uint Gid) Owner(LayeredView image, string written)
    {
        var parts = written.Split(':', 2);
        var uid = parts[0].Length > 0 ? Id(image, "etc/passwd", parts[0], "user") : 0;
        return (uid, parts is [_, var group]
            ? group.Length > 0 ? Id(image, "etc/group", group, "group") : 0
            : Number(parts[0]) ?? User(image, parts[0]).Gid);
    }

    /// <summary>Reads a value of USER. Without a group it is the user's own; root for a user that the image does not have.</summary>
    internal static (uint Uid, uint Gid) User(LayeredView image, string written)
    {
        var parts = written.Split(':', 2);
        var known = Lines(image, "etc/passwd").FirstOrDefault(f => f.Length >= 4 && (f[0] == parts[0] || f[2] == parts[0]));
        var uid = Number(known?[2] ?? parts[0]) ?? 0;
        return (uid, parts.Length > 1 ? Id(image, "etc/group", parts[1], "group") : Number(known?[3] ?? "") ?? 0);
    }

    private static uint? Number(string text) =>
        uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static IEnumerable<string[]> Lines(LayeredView image, string file) => image.Find(file) switch
    {
        not { Status.Kind: FileKind.Regular } => [],
        { Status.Size: > InputFile.MaxBytes } =>
            throw ImageException.Invalid(InputFile.TooLong($"the image's /{file}", InputFile.MaxBytes)),
        var node => File.ReadLines(node.HostPath).Select(line => line.Split(':', 5)),
    };

    private static uint Id(LayeredView image, string file, string name, string what) =>
        Number(name) ?? Lines(image, file).Where(f => f.Length >= 3 && f[0] == name).Select(f => Number(f[2])).FirstOrDefault()
        ?? throw ImageException.Invalid($"--chown: the image has no {what} \"{name}\" in /{file}");
}
