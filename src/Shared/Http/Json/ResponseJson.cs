using System.Collections;
using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Shared.Http.Json;

/// <summary>
/// The JSON of the Engine API's responses. Clients of Docker rely on members that the stored form of the model leaves out because they are
/// empty: <see cref="PropertyRules"/> says which. The stored form does not change.
/// </summary>
public static class ResponseJson
{
    /// <summary>By the version at which the rules change next, because each set of contracts takes memory.</summary>
    private static readonly ConcurrentDictionary<(ApiVersion Next, bool IsRedacted), JsonSerializerOptions> Known = new();

    internal static byte[] Write<T>(T value, ApiVersion version, bool isRedacted = false) =>
        JsonSerializer.SerializeToUtf8Bytes(value, (JsonTypeInfo<T>)Contract(typeof(T), version, isRedacted));

    /// <summary>The contract of a response for the caller's version and role.</summary>
    internal static JsonTypeInfo<T> For<T>(HttpContext http, ApiVersion version) =>
        (JsonTypeInfo<T>)Contract(typeof(T), version, IsRedacted(http));

    internal static bool IsRedacted(HttpContext http) =>
        http.Features.Get<ApiUser>()?.IsRedacted == true || http.Request.Headers.ContainsKey(ApiRequest.RedactHeader);

    internal static JsonTypeInfo Contract(Type type, ApiVersion version, bool isRedacted = false)
    {
        var next = PropertyRules.Changes.FirstOrDefault(change => version.CompareTo(change) < 0);
        return Known.GetOrAdd(
                (next, isRedacted), static (key, version) => ModelJson.With(type => Shape(type, version, key.IsRedacted)), version)
            .GetTypeInfo(type);
    }

    private static void Shape(JsonTypeInfo type, ApiVersion version, bool isRedacted)
    {
        if (type.Kind != JsonTypeInfoKind.Object)
            return;
        foreach (var property in isRedacted ? type.Properties : [])
        {
            if (property.Get is { } get && Confidential.Find(type.Type, property) is { } hide)
                property.Get = owner => get(owner) is { } value ? hide(owner, value) : null;
        }

        var rules = PropertyRules.For(type.Type, version);
        foreach (var property in type.Properties)
        {
            if (property.Get is not { } get)
                continue;
            if (rules.Nullable.Contains(property.Name))
                property.ShouldSerialize = (_, value) => value is not null;
            else if (rules.Named.TryGetValue(property.Name, out var json))
                Apply(property, get, json);
            else if (rules.WritesAll
                && (!property.PropertyType.IsValueType || Nullable.GetUnderlyingType(property.PropertyType) is not null))
                Apply(property, get, Unset(property));
        }

        foreach (var (name, json) in rules.Named)
        {
            if (json is not null && !type.Properties.Any(p => p.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
                type.Properties.Add(Constant(type, name, json));
        }
    }

    /// <param name="json">The JSON that is written for no value; null: nothing.</param>
    private static void Apply(JsonPropertyInfo property, Func<object, object?> get, string? json)
    {
        if (json is null)
        {
            property.ShouldSerialize = (_, value) => !IsEmpty(value);
            return;
        }

        // Read when it is needed: while the contracts are made, the one of the member may not exist yet.
        var unset = new Lazy<object?>(() => JsonSerializer.Deserialize(json, property.Options.GetTypeInfo(property.PropertyType)));
        var emptyIsValue = property.IsGetNullable; // an empty entrypoint is not the same as none
        property.Get = owner => get(owner) is { } value && (emptyIsValue || value is string || !IsEmpty(value)) ? value : unset.Value;
        property.ShouldSerialize = (_, _) => true;
    }

    private static string Unset(JsonPropertyInfo property)
    {
        var type = property.PropertyType;
        if (type == typeof(string))
            return "\"\"";
        if (!typeof(IEnumerable).IsAssignableFrom(type))
            return "null";
        return type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyDictionary<,>) ? "{}" : "[]";
    }

    private static bool IsEmpty(object? value) => value switch
    {
        null or "" or false or 0 or 0L => true,
        TimeSpan time => time == TimeSpan.Zero,
        string => false,
        ICollection items => items.Count == 0,
        IEnumerable items => !items.Cast<object?>().Any(),
        _ => false,
    };

    private static JsonPropertyInfo Constant(JsonTypeInfo owner, string name, string json) =>
        JsonMetadataServices.CreatePropertyInfo(owner.Options, new JsonPropertyInfoValues<string>
        {
            DeclaringType = owner.Type,
            PropertyName = name,
            JsonPropertyName = name,
            IsProperty = true,
            IsPublic = true,
            Converter = new ConstantConverter(),
            Getter = _ => json,
        });

    /// <summary>Writes text that is JSON already.</summary>
    internal sealed class ConstantConverter : JsonConverter<string>
    {
        public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException("answers are only written");

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteRawValue(value);
    }
}
