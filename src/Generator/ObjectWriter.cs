using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Orchestrator.Generator;

/// <summary>Writes the three functions of an object's contract: its members, their values, and its construction.</summary>
internal sealed class ObjectWriter(INamedTypeSymbol type, ContractWriter contracts, Action<ISymbol, string> refuse)
{
    // The values of JsonIgnoreCondition.
    private const int IgnoreAlways = 1, IgnoreDefault = 2, IgnoreNull = 3;

    /// <summary>The framework's attributes that a property can have. Any other would have no effect.</summary>
    private static readonly string[] Supported = ["JsonPropertyNameAttribute", "JsonIgnoreAttribute"];

    private readonly List<IPropertySymbol> properties = [.. Properties(type).Where(property => Ignored(property) != IgnoreAlways)];

    /// <summary>The one without parameters, or else the only public one.</summary>
    private readonly IMethodSymbol? constructor =
        type.InstanceConstructors.Where(candidate => candidate.DeclaredAccessibility == Accessibility.Public).ToList() is var all
            && all is [var only] ? only : all.Find(candidate => candidate.Parameters.IsEmpty);

    internal string Write(string name)
    {
        if (constructor is null)
        {
            refuse(type, $"{type} needs one public constructor, or one without parameters");
            return "";
        }

        properties.ForEach(Check);
        var values = properties.Select((property, index) => property.Type.SpecialType == SpecialType.System_Boolean
            ? $"case {index}: return JsonScalars.Box(value.@{property.Name});"
            : $"case {index}: return value.@{property.Name};");
        var initialisers = properties.Where(property => IsSettable(property) && Parameter(property) is null)
            .Select(property => $"@{property.Name} = {Value(property.Type, properties.IndexOf(property))}");
        return $$"""
            static JsonMember[] {{name}}Describe() => [{{string.Join(",\n    ", properties.Select(Describe))}}];
            static object {{name}}Get(object owner, int index)
            {
                var value = ({{type.Code()}})owner;
                switch (index) { {{string.Join("\n    ", values)}} default: return null; }
            }
            static object {{name}}Create(System.ReadOnlySpan<object> v) =>
                new {{type.Code()}}({{string.Join(", ", constructor.Parameters.Select(Argument))}}) { {{string.Join(",\n    ", initialisers)}} };

            """;
    }

    /// <summary>The type's own come first, then those of its base.</summary>
    private static IEnumerable<IPropertySymbol> Properties(INamedTypeSymbol? owner) => owner is null ? [] : owner.GetMembers()
        .OfType<IPropertySymbol>()
        .Where(property => property is { IsStatic: false, IsIndexer: false, GetMethod.DeclaredAccessibility: Accessibility.Public })
        .Concat(Properties(owner.BaseType)).DistinctBy(property => property.Name);

    private static int? Ignored(IPropertySymbol property) =>
        property.Attribute("JsonIgnoreAttribute") is { } ignore ? ignore.Named("Condition") as int? ?? IgnoreAlways : null;

    private static bool IsSettable(IPropertySymbol property) => property.SetMethod?.DeclaredAccessibility == Accessibility.Public;

    private static string Value(ITypeSymbol kind, int index) => kind.IsValueType
        ? $"v[{index}] is {(kind.Underlying() ?? kind).Code()} v{index} ? v{index} : default({kind.Code()})"
        : $"({kind.Code()})v[{index}]";

    private static string Default(IParameterSymbol parameter) =>
        parameter is { HasExplicitDefaultValue: true, ExplicitDefaultValue: { } value }
            ? $"({parameter.Type.Code()})({SymbolDisplay.FormatPrimitive(value, quoteStrings: true, useHexadecimalNumbers: false)})"
            : $"default({parameter.Type.Code()})";

    private void Check(IPropertySymbol property)
    {
        if (IsSettable(property) && !property.SetMethod!.IsInitOnly)
            refuse(property, $"{property} must be init-only: a reader sets every member");
        foreach (var attribute in property.GetAttributes().Select(attribute => attribute.AttributeClass!))
        {
            if (attribute.ContainingAssembly.Name == "System.Text.Json" && !Supported.Contains(attribute.Name))
                refuse(property, $"{attribute.Name} on {property} is not supported");
        }
    }

    private IParameterSymbol? Parameter(IPropertySymbol property) =>
        constructor!.Parameters.FirstOrDefault(parameter => parameter.Name.Equals(property.Name, StringComparison.OrdinalIgnoreCase));

    private string Argument(IParameterSymbol parameter)
    {
        var index = properties.FindIndex(property => parameter.Equals(Parameter(property), SymbolEqualityComparer.Default));
        return index < 0 ? Default(parameter) : Value(parameter.Type, index);
    }

    private string Describe(IPropertySymbol property)
    {
        var stated = property.Attribute("JsonPropertyNameAttribute").Argument() as string;
        var parameter = Parameter(property);
        (string Name, bool Holds)[] facts =
        [
            ("None", true),
            ("ExactName", stated is not null),
            ("Required", property.IsRequired),
            ("ReadOnly", parameter is null && !IsSettable(property)),
            ("Parameter", parameter is not null),
            ("Nullable", property.NullableAnnotation == NullableAnnotation.Annotated),
            ("Collection", property.Type.IsCollection()),
            ("OmitNull", Ignored(property) == IgnoreNull),
            ("OmitZero", Ignored(property) == IgnoreDefault),
            ("NullAsAbsent", property.Attribute("JsonNullAsAbsentAttribute") is not null),
        ];
        var flags = string.Join(" | ", facts.Where(fact => fact.Holds).Select(fact => $"MemberFacts.{fact.Name}"));
        var absent = parameter is { HasExplicitDefaultValue: true, ExplicitDefaultValue: not null } ? $" {{ Default = {Default(parameter)} }}" : "";
        return $"new({Symbols.Literal(stated ?? property.Name)}, &{contracts.Factory(property)}, {flags}){absent}";
    }
}
