using System.Text;
using System.Text.Json;
using Orchestrator.Shared.Http.Json;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Worker.Engine.Containers.Cdi;

/// <summary>Parses and checks a CDI file. A file with any problem is not used at all: half of a device's edits help no program.</summary>
internal static class CdiSpecParser
{
    private static readonly string[] HookNames =
        ["prestart", "createRuntime", "createContainer", "startContainer", "poststart", "poststop"];

    /// <param name="name">The file's name, whose end says whether it is JSON or YAML.</param>
    /// <exception cref="InvalidDataException">The message lists all problems.</exception>
    internal static CdiSpec Parse(string name, string text)
    {
        var isJson = name.EndsWith(".json", StringComparison.Ordinal);
        var bytes = isJson ? new ReadOnlyMemory<byte>(Encoding.UTF8.GetBytes(text)) : YamlToJson.Convert(text);
        if (bytes.IsEmpty)
            throw new InvalidDataException("it is empty");
        try
        {
            using var json = JsonDocument.Parse(bytes);
            var spec = CdiJson.CdiSpec.Read(json.RootElement) ?? new();
            List<string> problems =
            [
                .. UnknownProperties.Find(json.RootElement, CdiJson.CdiSpec.Contract).Select(p => $"{p.Where} is not supported"),
                .. HasNullItem(json.RootElement) ? ["a list has an empty item"] : Problems(spec),
            ];
            return problems.Count == 0 ? spec : throw new InvalidDataException(string.Join("; ", problems));
        }
        catch (JsonException error)
        {
            throw new InvalidDataException(
                error.Path is { } path ? $"{path} has a value of the wrong type" : $"line {error.LineNumber + 1} is not valid JSON", error);
        }
    }

    private static bool HasNullItem(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Array => value.EnumerateArray().Any(item => item.ValueKind == JsonValueKind.Null || HasNullItem(item)),
        JsonValueKind.Object => value.EnumerateObject().Any(member => HasNullItem(member.Value)),
        _ => false,
    };

    private static IEnumerable<string> Problems(CdiSpec spec)
    {
        if (!Version.TryParse(spec.CdiVersion.TrimStart('v'), out var version) || version.Major > 1)
            yield return $"cdiVersion '{spec.CdiVersion}' is not a version up to 1.x";
        if (!CdiName.IsKind(spec.Kind))
            yield return $"kind '{spec.Kind}' is not like vendor.com/gpu";
        if (spec.Devices.Count == 0)
            yield return "it has no devices";
        foreach (var named in spec.Devices.GroupBy(device => device.Name, StringComparer.Ordinal))
        {
            if (!CdiName.IsDevice(named.Key))
                yield return $"'{named.Key}' is not a device's name";
            else if (named.Count() > 1)
                yield return $"the device {named.Key} is defined twice";
        }

        foreach (var problem in spec.Devices.Select(device => device.ContainerEdits).Prepend(spec.ContainerEdits).SelectMany(Problems))
            yield return problem;
    }

    private static IEnumerable<string> Problems(CdiEdits edits)
    {
        foreach (var variable in edits.Env.Concat(edits.Hooks.SelectMany(hook => hook.Env ?? [])))
        {
            if (variable.IndexOf('=', StringComparison.Ordinal) < 1)
                yield return $"the variable '{variable}' is not NAME=VALUE";
        }

        var paths = edits.DeviceNodes.Select(node => node.Path).Concat(edits.Mounts.Select(mount => mount.ContainerPath))
            .Concat(edits.Hooks.Select(hook => hook.Path));
        foreach (var path in paths.Where(path => path is not ['/', _, ..] || path.Split('/').Any(part => part is "." or "..")))
            yield return $"'{path}' is not an absolute path";
        foreach (var node in edits.DeviceNodes)
        {
            if (node.Type is not (null or "" or "b" or "c" or "u" or "p"))
                yield return $"the type of {node.Path} must be b, c, u or p";
            if (node.Permissions is not (null or "none") && !node.Permissions.All(DeviceValidation.AllAccess.Contains))
                yield return $"the permissions of {node.Path} must be of r, w and m";
        }

        foreach (var mount in edits.Mounts.Where(mount => mount.HostPath.Length == 0))
            yield return $"the mount on {mount.ContainerPath} has no hostPath";
        foreach (var hook in edits.Hooks.Where(hook => !HookNames.Contains(hook.HookName, StringComparer.Ordinal) || hook.Timeout <= 0))
            yield return $"the hook {hook.Path} needs a hookName of {string.Join(", ", HookNames)}, and a timeout above 0 if it has one";
    }
}
