using System.Net;
using System.Net.NetworkInformation;
using System.Text.Json;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Runtime.Network;

/// <summary>Reads and writes an IP address as a JSON string in its usual notation.</summary>
public sealed class IPAddressConverter : JsonConverter<IPAddress>
{
    public override IPAddress Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        => AddressText.TryRead(reader.GetString(), out var address)
            ? address
            : throw new JsonException($"'{reader.GetString()}' is not an address");

    public override void Write(Utf8JsonWriter writer, IPAddress value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}

/// <summary>Reads and writes a subnet as a JSON string in CIDR notation.</summary>
public sealed class IPNetworkConverter : JsonConverter<IPNetwork>
{
    public override IPNetwork Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        => AddressText.TryReadNetwork(reader.GetString(), out var network)
            ? network
            : throw new JsonException($"'{reader.GetString()}' is not a subnet");

    public override void Write(Utf8JsonWriter writer, IPNetwork value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}

/// <summary>Reads and writes a MAC address as a JSON string.</summary>
public sealed class PhysicalAddressConverter : JsonConverter<PhysicalAddress>
{
    public override PhysicalAddress Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        => PhysicalAddress.TryParse(reader.GetString(), out var mac)
            ? mac
            : throw new JsonException($"'{reader.GetString()}' is not a MAC address");

    public override void Write(Utf8JsonWriter writer, PhysicalAddress value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}
