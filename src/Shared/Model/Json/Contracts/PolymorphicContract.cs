using System.Text.Json;

namespace Orchestrator.Shared.Model.Json.Contracts;

/// <summary>An abstract type. The first member of its JSON, the discriminator, names the derived type.</summary>
public sealed class PolymorphicContract(Type type, string discriminator, DerivedType[] derived) : JsonContract(type)
{
    private readonly Dictionary<string, DerivedType> byName = derived.ToDictionary(kind => kind.Name, StringComparer.Ordinal);
    private readonly Dictionary<Type, DerivedType> byType = derived.ToDictionary(kind => kind.Contract.Type);

    public string Discriminator => discriminator;

    public IReadOnlyList<DerivedType> DerivedTypes => derived;

    protected override object ReadValue(ref Utf8JsonReader reader)
    {
        Expect(ref reader, JsonTokenType.StartObject);
        if (!reader.Read() || reader.TokenType != JsonTokenType.PropertyName || ReadString(ref reader) != discriminator)
            throw new JsonException($"the first property must be '{discriminator}'");
        reader.Read();
        var name = ReadString(ref reader);
        return byName.TryGetValue(name, out var kind)
            ? kind.Contract.ReadMembers(ref reader)
            : throw new JsonException($"the type discriminator '{name}' is unknown");
    }

    protected override void WriteValue(Utf8JsonWriter writer, object value)
    {
        if (!byType.TryGetValue(value.GetType(), out var kind))
            throw new NotSupportedException($"{Type.Name} does not list {value.GetType().Name} as a derived type");
        writer.WriteStartObject();
        writer.WriteString(discriminator, kind.Name);
        kind.Contract.WriteMembers(writer, value);
        writer.WriteEndObject();
    }
}

/// <summary>One kind of an abstract type, with its value of the discriminator.</summary>
public sealed class DerivedType(string name, JsonContract contract)
{
    public string Name => name;

    public ObjectContract Contract { get; } = (ObjectContract)contract;
}
