using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Changes;

/// <summary>
/// Reads and changes the values of a service's spec in which stored variables are followed. A key is a path in the spec's JSON, and is
/// stored. The names of volumes, networks, secrets and services are not among the values: another name means another object.
/// </summary>
public static class SpecValues
{
    public const string ImageKey = "Labels." + StackSpec.ImageLabel;
    public const string ReplicasKey = "Mode.Replicated.Replicas";
    public const string EnvKey = Container + "Env";

    private const string Container = "TaskTemplate.ContainerSpec.";
    private const string Route = "Orch.Routes.";

    private static readonly string[] KeyStarts =
    [
        EnvKey, Container + "Command", Container + "Args", Container + "Labels.", Container + "Healthcheck.Test", Container + "Hooks.",
        Container + "Orch.Readiness.Test", Container + "User", Container + "Dir", Container + "Hostname", "Labels.", ReplicasKey,
        "TaskTemplate.LogDriver.Options.", "EndpointSpec.Ports.PublishedPort", "EndpointSpec.Ports.TargetPort", Route + "Host",
        Route + "Path", Route + "Port", Route + "Redirect", Route + "RequestHeaders.", Route + "ResponseHeaders.", Route + "Cors.Origins",
    ];

    /// <summary>Whether a plan has the value in its keys, as in <c>x-orch.routes[shop.example].timeout</c>.</summary>
    public static bool NamesItem(string key) =>
        key is Route + "Host" or Route + "Path" || key.StartsWith("EndpointSpec.", StringComparison.Ordinal);

    /// <param name="change">From a key and its text to the new text. A number stays if its new text is not one.</param>
    /// <returns>The same instance if nothing changes.</returns>
    public static ServiceSpec Change(ServiceSpec spec, Func<string, string, string> change)
    {
        var (buffer, isChanged) = (new ArrayBufferWriter<byte>(), false);
        using (var document = JsonDocument.Parse(ModelJson.Write(spec)))
        using (var writer = new Utf8JsonWriter(buffer))
        {
            Copy(document.RootElement, "", writer, (key, text) =>
            {
                var next = Array.Exists(KeyStarts, start => key.StartsWith(start, StringComparison.Ordinal)) ? change(key, text) : text;
                isChanged |= next != text;
                return next;
            });
        }

        return isChanged ? ModelJson.Read<ServiceSpec>(buffer.WrittenSpan.ToArray()) : spec;
    }

    private static void Copy(JsonElement element, string key, Utf8JsonWriter writer, Func<string, string, string> change)
    {
        switch (element.ValueKind)
        {
            case JsonValueKind.Object:
                writer.WriteStartObject();
                foreach (var property in element.EnumerateObject())
                {
                    writer.WritePropertyName(property.Name);
                    Copy(property.Value, key.Length == 0 ? property.Name : $"{key}.{property.Name}", writer, change);
                }

                writer.WriteEndObject();
                break;
            case JsonValueKind.Array:
                writer.WriteStartArray();
                var index = 0;
                foreach (var item in element.EnumerateArray())
                    Copy(item, HasPositions(key) ? FormattableString.Invariant($"{key}.{index++}") : key, writer, change);
                writer.WriteEndArray();
                break;
            case JsonValueKind.String:
                writer.WriteStringValue(change(key, element.GetString()!));
                break;
            case JsonValueKind.Number when ushort.TryParse(
                change(key, element.GetRawText()), NumberStyles.None, CultureInfo.InvariantCulture, out var number):
                writer.WriteNumberValue((int)number);
                break;
            default:
                element.WriteTo(writer);
                break;
        }
    }

    /// <summary>Two words of a command may be equal although only one is a variable. Other lists have no order that lasts.</summary>
    private static bool HasPositions(string key) => key[(key.LastIndexOf('.') + 1)..] is "Command" or "Args" or "Test";
}
