using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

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
        return $$"""
            static JsonMember[] {{name}}Describe() => [{{string.Join(",\n    ", properties.Select(Describe))}}];
            static object {{name}}Get(object owner, int index)
            {
                var value = ({{type.Code()}})owner;
                switch (index) { {{string.Join("\n    ", values)}} default: return null; }
            }
            {{Create(name)}}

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

    /// <summary>No code gives it a value. That cannot be seen for a property of another assembly.</summary>
    private bool IsPlain(IPropertySymbol property) =>
        constructor!.IsImplicitlyDeclared
        && property.DeclaringSyntaxReferences is [var declaration]
        && declaration.GetSyntax() is PropertyDeclarationSyntax { Initializer: null, AccessorList: { } list }
        && list.Accessors.All(accessor => accessor is { Body: null, ExpressionBody: null })
        && property.ContainingType.InstanceConstructors.All(candidate => candidate.IsImplicitlyDeclared);

    /// <summary>An absent member is not set, so it keeps the value of its initialiser.</summary>
    /// <remarks>
    /// C# calls an <c>init</c> accessor only in an object initialiser, which cannot skip a member. The runtime's <c>UnsafeAccessor</c> can,
    /// but costs a method for each property. A plain property needs none, because setting it to zero is the same as skipping it.
    /// </remarks>
    private string Create(string name)
    {
        var settable = properties.Where(property => IsSettable(property) && Parameter(property) is null).ToList();
        var always = settable.FindAll(property => property.IsRequired || IsPlain(property));
        var optional = settable.FindAll(property => !always.Contains(property));
        var arguments = string.Join(", ", constructor!.Parameters.Select(Argument));
        var initialisers = always.Select(property => $"@{property.Name} = {Value(property.Type, properties.IndexOf(property))}");
        return $$"""
            static object {{name}}Create(System.ReadOnlySpan<object> v, System.ReadOnlySpan<bool> isPresent)
            {
                var value = new {{type.Code()}}({{arguments}}) { {{string.Join(",\n    ", initialisers)}} };
                {{string.Join("\n    ", optional.Select(SetIfPresent))}}
                return value;
            }
            """;
    }

    private string SetIfPresent(IPropertySymbol property)
    {
        if (property.ContainingType.IsGenericType)
            refuse(property, $"{property} belongs to a generic type: make it required, or a parameter of the constructor");
        var index = properties.IndexOf(property);
        var byReference = type.IsValueType ? "ref " : "";
        return $$"""
            if (isPresent[{{index}}]) Set{{index}}({{byReference}}value, {{Value(property.Type, index)}});
                [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_{{property.Name}}")]
                static extern void Set{{index}}({{byReference}}{{property.ContainingType.Code()}} owner, {{property.Type.Code()}} member);
            """;
    }

    private void Check(IPropertySymbol property)
    {
        if (IsSettable(property) && !property.SetMethod!.IsInitOnly)
            refuse(property, $"{property} must be init-only: the types of JSON are immutable");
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
