namespace Orchestrator.Shared.Model.Json;

/// <summary>
/// Gives a static partial class a <see cref="JsonType{T}"/> for each listed type. src/Generator writes them, and the contracts of all types
/// that these contain.
/// </summary>
/// <remarks>
/// The framework's JsonPropertyName, JsonIgnore, JsonDerivedType, JsonPolymorphic and JsonStringEnumMemberName apply, and so do the
/// attributes of this file. An initialiser gives an absent member its value. For null too, which Go's clients send for an empty list, use
/// an accessor (<c>init => field = value ?? []</c>) or JsonNullAsAbsent. A further type of the framework needs a method in JsonScalars.
/// </remarks>
[AttributeUsage(AttributeTargets.Class)]
public sealed class JsonTypesAttribute(params Type[] types) : Attribute
{
    public IReadOnlyList<Type> Types => types;

    public JsonOptions Options { get; init; }
}

/// <summary>Names a hand-written contract, with a constructor without parameters, for a type or for one property.</summary>
[AttributeUsage(AttributeTargets.Struct | AttributeTargets.Property)]
public sealed class JsonAsAttribute(Type contract) : Attribute
{
    public Type Contract => contract;
}

/// <summary>
/// An enumeration is read and written by its names only: a number could be read as a value that does not exist. Null and an empty text mean
/// unset, as for Docker.
/// </summary>
[AttributeUsage(AttributeTargets.Enum)]
public sealed class JsonNamesAttribute : Attribute;

/// <summary>Null is read as an absent member. Go writes it for an empty list, and an immutable array cannot be null.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class JsonNullAsAbsentAttribute : Attribute;
